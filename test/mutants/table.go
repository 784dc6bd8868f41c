package main

import "github.com/openwaitingroom/owr/test/overlay"

// one returns a single edit.
func one(file, from, to string) []overlay.Edit {
	return []overlay.Edit{{File: file, From: from, To: to}}
}

var mutants = []mutant{
	// The table (package queue).
	{
		name: "released not counted as held", pkg: "./queue", test: "TestTableAgainstModel|TestStories",
		edits: one("queue/admission.go", "held := t.counts[Active] + t.counts[Released]", "held := t.counts[Active]"),
	},
	{
		name: "a free slot goes to whoever asks first", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: []overlay.Edit{
			{File: "queue/visit.go", From: "		t.dismiss(id, ExitEvicted, LineEvicted)\n		t.promote()\n", To: "		t.dismiss(id, ExitEvicted, LineEvicted)\n"},
			{File: "queue/admission.go", From: "c == newcomer && (waits || p == served)", To: "c == newcomer && p == served"},
		},
	},
	{
		name: "the limit is one too high", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/admission.go", "held >= limits.MaxActive", "held > limits.MaxActive"),
	},
	{
		name: "clock read in Apply", pkg: "./queue", test: "TestTableAgainstModel|TestStories",
		edits: one("queue/table.go", "t.now = max(last, now)", "t.now = max(last, now, time.Now().UnixMilli())"),
	},
	{
		name: "map order in promotion", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/admission.go", "id, ok := t.line.present(1)", `ids := map[rowID]bool{}
		for _, b := range t.byState[Queued].buckets {
			for id := b.first; id != noRow; id = t.row(id).next {
				ids[id] = true
			}
		}
		id, ok := t.line.present(1)
		for other := range ids {
			id = other
			break
		}`),
	},
	{
		name: "time runs back with a new leader's clock", pkg: "./queue", test: "TestTableAgainstModel",
		edits: one("queue/table.go", "t.now = max(last, now)", "t.now = now"),
	},
	{
		name: "expiry not held back after an election", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/table.go", "t.holdUntil = t.now + resumeHold.Milliseconds()", "t.holdUntil = 0"),
	},
	{
		name: "the time without a leader counts", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/table.go", "t.setEpoch(t.epoch + gap - gap%stampStep)", ""),
	},
	{
		name: "a touch counts from when the news came", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/visit.go", "t.touch(id, t.now-int64(c.Arg), c.Kind == KindAsk)", "t.touch(id, t.now, c.Kind == KindAsk)"),
	},
	{
		name: "an absent visitor gets a new ticket", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/visit.go", "t.move(id, Queued, max(at, t.lastSeen(id)))", "token := r.token\n		t.remove(id)\n		t.add(token, Queued, t.draw(), at, plain)"),
	},
	{
		name: "a claim that ran out loses its ticket", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/deadline.go", "return l.ClaimTTL }, (*Table).absent}", "return l.ClaimTTL }, (*Table).remove}"),
	},
	{
		name: "tickets are used again after a restore", pkg: "./queue", test: "TestTableAgainstModel|TestSnapshotIsCanonical",
		edits: []overlay.Edit{
			{File: "queue/snapshot.go", From: "	if t.sum() != sum {", To: "	want := t.sum()\n	t.nextTicket = 1\n	for _, s := range []State{Absent, Queued, Released} {\n		for _, b := range t.byState[s].buckets {\n			for id := b.first; id != noRow; id = t.row(id).next {\n				t.nextTicket = max(t.nextTicket, t.row(id).ticket+1)\n			}\n		}\n	}\n	if want != sum {"},
		},
	},
	{
		name: "a frozen table changes with the table", pkg: "./queue", test: "TestFrozenTable",
		edits: one("queue/rows.go", "	t.keep(id)\n	s := &t.shards[r.token[0]]", "	s := &t.shards[r.token[0]]"),
	},

	{
		name: "a first hit whose slot is taken back loses its place", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/admission.go", "			t.absent(id)\n			t.promote()\n", "			t.remove(id)\n			t.promote()\n"),
	},
	{
		name: "a node cut off lets first hits in for active_ttl", pkg: "./queue", test: "TestTableAgainstModel",
		edits: one("queue/lookup.go", "v.Seen + limits.firstHit().Milliseconds()", "v.Seen + limits.ActiveTTL.Milliseconds()"),
	},
	{
		name: "which slots are taken back depends on history", pkg: "./queue", test: "TestWhoseSlotIsTakenBackDoesNotDependOnHistory",
		edits: one("queue/admission.go", "return cmp.Compare(t.row(a).ticket, t.row(b).ticket)", "return 0 * cmp.Compare(a, b)"),
	},

	{
		name: "a poll's claim gives the place up", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/visit.go", "t.change(id, Active, t.now, r.ticket, plain)", "t.change(id, Active, t.now, 0, plain)"),
	},
	{
		name: "the rate forgets a tenth of a second too early", pkg: "./queue", test: "TestRateIsKeptAndUsed|TestTableAgainstModel",
		edits: one("queue/rate.go", "60_000/100 + 1", "60_000/100"),
	},
	{
		name: "the mode is not asked for those in line", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/admission.go", "p == free || p == shut ||", "p == free || p == shut && c == newcomer ||"),
	},
	{
		name: "a slot runs out while its site is away", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/table.go", "return t.record.site.keeps(limits)", "return 0"),
	},
	{
		name: "an extension that is sent again takes a later one back", pkg: "./queue", test: "TestStories|TestTableAgainstModel",
		edits: one("queue/visit.go", "steps > uint32(r.ticket>>32)", "steps > 0"),
	},

	// The cluster.
	{
		name: "touch not replicated", pkg: "./cluster", test: "TestTouchesKeepASlot",
		edits: one("cluster/room.go", "func (r *Room) Touch(token queue.Token) { r.signs.note(token, signTouch) }", "func (r *Room) Touch(queue.Token) {}"),
	},
	{
		name: "a room without ticks", pkg: "./cluster", test: "TestEveryRoomExpiresAndPromotes",
		edits: one("cluster/tables.go", "	for _, r := range t.rooms() {\n		due := r.table.Load().Stats().NextDeadline\n", "	for _, r := range t.rooms()[:1] {\n		due := r.table.Load().Stats().NextDeadline\n"),
	},
	{
		name: "a touch in the wrong room", pkg: "./cluster", test: "TestEveryRoomExpiresAndPromotes",
		edits: one("cluster/touch.go", "append(sections, section{room, commands})", "append(sections, section{queue.DefaultRoom, commands})"),
	},
	{
		name: "a document commit without its numbers", pkg: "./cluster", test: "TestDocumentMakesRoomsAndRemovesThem",
		edits: one("cluster/document.go", "Set: numbers.Set, Clear:", "Clear:"),
	},
	{
		name: "the number of a room is given out again", pkg: "./cluster", test: "TestDocumentMakesRoomsAndRemovesThem|TestDocumentsAgainstModel",
		edits: one("cluster/document.go", "			next.given = id\n", ""),
	},
	{
		name: "half a document is in force", pkg: "./cluster", test: "TestDocumentsAgainstModel",
		edits: one("cluster/document.go", "if !c.isOf(next.text) {", "if len(next.text) == 0 {"),
	},
	{
		name: "one clock ends a mode", pkg: "./cluster", test: "TestAMajorityOfClocksDecides",
		edits: one("cluster/announce.go", "clocks[len(clocks)-majority(len(clocks))]", "clocks[len(clocks)-1]"),
	},
	{
		name: "one node shuts a room whose site is up", pkg: "./cluster", test: "TestSiteIsDownWhenAllSaySo",
		edits: one("cluster/site.go", "heard[siteDown] > 0 && heard[siteUp]+heard[siteSteady] == 0", "heard[siteDown] > 0"),
	},
	{
		name: "the first page after a poll is let in by one replica alone", pkg: "./proxy", test: "TestGate",
		edits: one("proxy/gate/known.go", "c.view.State != queue.Active || c.view.Reserved && !c.poll", "c.view.State != queue.Active"),
	},
	{
		name: "whoever asked where it stands has been let in", pkg: "./test", test: "TestLostAnswersOfPollsCostNoPlace", slow: true,
		edits: one("cluster/touch.go", "signAsk: queue.KindAsk", "signAsk: queue.KindTouch"),
	},
	{
		name: "touches forgotten when they could not be sent", pkg: "./cluster", test: "TestTouchesAreKeptUntilTheyHaveCommitted",
		edits: one("cluster/touch.go", "			t.giveBack(list)\n", ""),
	},
	{
		name: "no barrier before a term's work", pkg: "./cluster", test: "TestATermBeginsWithWhatEarlierOnesCommitted",
		edits: one("cluster/leader.go", "n.raft.Barrier(0)", "n.raft.VerifyLeader()"),
	},
	{
		name: "NoSync", pkg: "./cluster", test: "TestEveryEntryIsSynced",
		edits: one("cluster/disk/store.go", "		BoltOptions: &bbolt.Options{", "		NoSync:      true,\n		BoltOptions: &bbolt.Options{"),
	},
	{
		name: "NoSync, in a power cut", pkg: "./test/faults", test: "TestFaults/a_power_cut", flags: "-faults", slow: true,
		edits: one("cluster/disk/store.go", "		BoltOptions: &bbolt.Options{", "		NoSync:      true,\n		BoltOptions: &bbolt.Options{"),
	},
	{
		name: "a leave that was sent twice is of nobody", pkg: "./cluster", test: "TestALeaveThatIsSentTwiceWasDone",
		edits: one("cluster/batch.go", "				s.resent = true\n", "				s.resent = false\n"),
	},
	{
		name: "a log entry without a checksum", pkg: "./cluster", test: "TestAnEntryWithAWrongBitIsNamed",
		edits: one("cluster/disk/checksum.go", "entries[i].Extensions = binary.BigEndian.AppendUint32(nil, checksum(l))", ""),
	},
	{
		name: "a snapshot that is synced at its end only", pkg: "./cluster/disk", test: "TestEveryPieceIsSynced",
		edits: one("cluster/disk/snapshots.go", "if err := s.file.Sync(); err != nil {", "if err := error(nil); err != nil {"),
	},
	{
		name: "a log that is cut in one transaction", pkg: "./cluster/disk", test: "TestCutInSteps",
		edits: one("cluster/disk/store.go", "last < end && first+cutAtOnce <= last", "last < end && false"),
	},
	{
		name: "Restore that merges", pkg: "./cluster", test: "TestSnapshotHoldsEverything",
		edits: one("cluster/snapshot.go", "	f.tables.replace(s.rooms)\n", "	for _, r := range f.tables.list() {\n		old := r.table.Load()\n		if s.rooms[r.id] == nil || s.rooms[r.id].Stats().Counts.Held() == 0 {\n			s.rooms[r.id] = old\n		}\n		for row := range old.Freeze().Rows() {\n			s.rooms[r.id].Apply(queue.Batch{Commands: []queue.Command{{Kind: queue.KindArrive, Token: row.Token}}}, nil)\n		}\n	}\n	f.tables.replace(s.rooms)\n"),
	},
	{
		name: "heartbeat fast path left on", pkg: "./cluster/peer", test: "TestHeartbeatsTakeTheMainLoop",
		edits: one("cluster/peer/transport.go", "func (*Transport) SetHeartbeatHandler(func(raft.RPC)) {}", "func (t *Transport) SetHeartbeatHandler(f func(raft.RPC)) { t.NetworkTransport.SetHeartbeatHandler(f) }"),
	},
	{
		name: "a batch of unknown fate is dropped", pkg: "./cluster", test: "TestABatchOfUnknownFateIsSentAgain",
		edits: one("cluster/batch.go", "	if b.led() <= leaderless {\n		return false\n	}\n	for", "	for"),
	},
	{
		name: "a leader that was away expires at once", pkg: "./cluster", test: "TestSimulation|TestALeaderThatWasAwayWaitsWithExpiry",
		edits: one("cluster/leader.go", "away > maxNap {", "away > 1000*maxNap {"),
	},
	{
		name: "a slow resumption calls for the next one", pkg: "./cluster", test: "TestLooks",
		edits: one("cluster/leader.go", "case c.Kind == queue.KindTick && d > maxNap:", "case d > maxNap:"),
	},
	{
		name: "a wiped voter that joined votes", pkg: "./cluster", test: "TestWipedVoterThatJoinedDoesNotVote",
		edits: one("cluster/amnesia.go", "if len(n.cfg.Peers) < 2 && !n.cfg.joins() {", "if len(n.cfg.Peers) < 2 {"),
	},
	{
		name: "a recovered cluster keeps its id", pkg: "./cluster", test: "TestTheLostTurnUpAfterARecovery",
		edits: one("cluster/recover.go", "id.cluster = r.to", "r.to = id.cluster"),
	},
	{
		name: "nobody compares tables", pkg: "./cluster", test: "TestANodeWhoseTableDiffersEnds", slow: true,
		edits: one("cluster/compare.go", "if 2*odd > len(voters) {", "if 2*odd > len(voters)+99 {"),
	},
	{
		name: "a leader expires without having heard from live nodes", pkg: "./cluster", test: "TestLateTouchesAreWaitedFor",
		edits: one("cluster/tables.go", "!clear(now, due)", "!clear(now, due) && false"),
	},
	{
		name: "what clocks are apart is taken from stays", pkg: "./cluster", test: "TestResumptionDoesNotTrustClocks",
		edits: one("cluster/leader.go", "	idle := max(contact.Sub(clock.heardAt()), 0)\n", "	idle := max(contact.Sub(clock.heardAt()), time.Duration(now-last)*time.Millisecond-clock.wall().Sub(contact))\n"),
	},
	{
		name: "an entry that cannot be read is skipped", pkg: "./cluster", test: "TestUnknownEntryStopsTheNode",
		edits: one("cluster/fsm.go", "		f.broken = true\n", ""),
	},
	{
		name: "a node serves from what it found on its disk", pkg: "./cluster", test: "TestANodeThatComesBackKnowsNobodyUntilItIsFresh",
		edits: one("cluster/room.go", "	if !r.node.fresh.Load() {\n		return queue.View{}\n	}\n", ""),
	},
	{
		name: "cluster time runs back", pkg: "./cluster", test: "TestClusterTimeNeverRunsBack",
		edits: one("cluster/clock.go", "if old != 0 && old >= offset {", "if old == offset {"),
	},

	// The proxy.
	{
		name: "local admission from a follower's table", pkg: "./proxy", test: "TestGate",
		edits: one("proxy/gate/newcomer.go", "	return Verdict{Token: c.token}, queue.KindEnter\n}\n\n// entered", "	return Verdict{Outcome: LetIn, Token: c.token, Tell: true}, settled\n}\n\n// entered"),
	},
	{
		name: "proof index ignored", pkg: "./proxy", test: "TestGate",
		edits: one("proxy/gate/caller.go", "return c.good && c.index > g.cluster.Applied()", "return false && c.index > g.cluster.Applied()"),
	},
	{
		name: "a node cut off lets in past the deadline", pkg: "./proxy", test: "TestGate",
		edits: []overlay.Edit{
			{File: "proxy/gate/known.go", From: "	if now >= c.view.Deadline {\n		return Verdict{}, false\n	}\n", To: ""},
		},
	},

	{
		name: "a node without a majority lets in nobody", pkg: "./test/faults", test: "TestFaults/all_are_cut_off_for_less", flags: "-faults", slow: true,
		edits: []overlay.Edit{
			{File: "proxy/gate/known.go", From: "	if now >= c.view.Deadline {\n", To: "	if now >= c.view.Deadline || !g.cluster.Quorum() {\n"},
			{File: "proxy/gate/known.go", From: "c.view.State == queue.Active && g.cluster.Now() < c.view.Deadline\n", To: "c.view.State == queue.Active && g.cluster.Now() < c.view.Deadline && g.cluster.Quorum()\n"},
		},
	},
	{
		name: "a long first visit confirms itself", pkg: "./proxy", test: "TestALongFirstVisitConfirmsNobody",
		edits: one("proxy/gate/presence.go", "	if p.first {\n", "	if false {\n"),
	},

	// Several rooms.
	{
		name: "bypass by the raw path alone", pkg: "./route", test: "TestBypass",
		edits: one("route/bypass.go", "range s.paths {", "range s.paths[:1] {"),
	},
	{
		name: "a request on a connection to another room's site", pkg: "./proxy", test: "TestRoomsOfRequests",
		edits: one("proxy/internal/loop/upstream_linux.go", "if l.site != nil && l.site.pool == pool {", "if l.site != nil {"),
	},
	{
		name: "a command taken from a cached response", pkg: "./proxy/gate", test: "TestCachedAnswers",
		edits: one("proxy/gate/sitecommand.go", "about.slot && !fromCache(r.Fields)", "about.slot"),
	},
	{
		name: "a login that holds for the sites of all rooms", pkg: "./proxy", test: "TestLoginsInTwoRooms",
		edits: one("proxy/origin/pin.go", "if p.origin == o {", "if true {"),
	},

	// The mirror.
	{
		name: "mirror without the fence", pkg: "./mirror", test: "TestSimulation",
		edits: one("mirror/script.go", "  if term > tonumber(ARGV[2]) then return 'FENCED' end\n  if term ==", "  if term =="),
	},
	{
		name: "mirror's groups without the fence", pkg: "./mirror", test: "TestSimulation",
		edits: one("mirror/script.go", "if term > tonumber(ARGV[2]) then return 'FENCED' end\nif term < tonumber(ARGV[2]) then return 'GAP' end\nif index == tonumber(ARGV[4]) and ARGV[3] ~= ARGV[4] then return 'DUP' end\nif index ~= tonumber(ARGV[3]) then return 'GAP' end\n", ""),
	},
	{
		name: "mirror's temporary keys without an end", pkg: "./mirror", test: "TestSimulation",
		edits: one("mirror/resync.go", "return redis.call('EXPIRE', KEYS[1], ARGV[2])", ""),
	},
	{
		name: "mirror keeps who left", pkg: "./mirror", test: "TestSimulation",
		edits: one("mirror/plan.go", "	for _, h := range p.holders {\n		if h.before == queue.Active && h.after != queue.Active {\n			g.ops = append(g.ops, op{verb: verbDeactivate, token: h.token})\n		}\n	}\n", ""),
	},
}
