package cluster

// This file records how owr uses hashicorp/raft 1.7.3 and bbolt. docs/design.md has the design of
// the cluster itself. raft 1.8.0 has the same faults, and does not build with raft-boltdb 2.3.1.
//
// # Library faults
//
// When one of these is fixed upstream, remove its workaround.
//
//   - raft #695: heartbeats are handled beside the main loop, so a paused leader can stamp an entry
//     with a term that it never led. peer.Transport disables SetHeartbeatHandler. It embeds the
//     whole NetworkTransport, because hiding an optional interface turns pre-vote off. compare.go
//     is the safety net.
//   - raft #661: a vote is two writes, and a kill between them leaves a vote that nobody cast.
//     disk/vote.go writes the term last. raft-boltdb cannot write two keys in one transaction.
//   - raft #503, #612, #614: a leader whose disk hangs keeps sending heartbeats. A write that fails
//     or takes over 5 s ends the node (disk/watchdog.go). Its connections are cut first, because
//     the process may be unable to exit.
//   - A node without disk space keeps winning elections. A leader with under 256 MiB hands over,
//     but only to a peer that has enough (space.go).
//   - raft #697: a follower with uncommitted entries is sent the same snapshot forever. A diverged
//     log is dropped at the start (disk/diverged.go), and three useless snapshots end the node.
//   - raft #696: a leadership transfer can block all later proposals. After 5 s of that, the leader
//     exits (transfer.go).
//   - A pipeline's sender can wait forever once a follower has refused an entry. peer/transport.go
//     closes the pipeline after two RPC timeouts.
//   - Neither library checks the content of an entry. disk/checksum.go adds a CRC-32C, and the
//     whole log is read at the start.
//   - Raft silently falls back to an older snapshot, and bbolt panics on damaged pages. The store
//     reads the newest snapshot first, and turns both cases into errors that name the file.
//   - Syncing a whole snapshot, or deleting its entries in one transaction, stalls the log.
//     Snapshots are synced in pieces at a limited rate, and the log is cut in steps.
//     BenchmarkLogBesideSnapshot and the bench row "snapshots" measure the effect.
//   - Raft exposes no configuration index, and does not tell a follower that it was removed: see
//     committed.go and ping.go. A leader that removes itself only shuts Raft down, so owr exits.
//   - A committed entry's future never resolves if Raft shuts down before applying it. No caller
//     waits beyond the node's end.
//   - VerifyLeader counts non-voters. Whatever must be certain goes through a commit instead.
//   - A wiped voter may vote: see amnesia.go. A new id for each wiped directory would also be safe,
//     but needs an operator.
//   - RecoverCluster skips unreadable entries and then deletes the log. recover.go replays first.
//   - Accepted connections outlive the transport, so the port tracks and closes them.
//   - Equal election timeouts split the vote repeatedly, so the nodes stagger theirs.
//
// # Settings
//
//   - Heartbeat 400 ms, election 400 to 800 ms, lease 350 ms. The lease must not exceed the
//     heartbeat. Heartbeats queue behind writes, so entries are kept to 63 KB.
//   - CommitTimeout stays at 50 ms. Commit notices inform followers, so a shorter one would only
//     send more empty messages.
//   - MaxAppendEntries is 256: the entries in one fsync of a follower that catches up.
//   - MaxRPCsInFlight stays at 2. A value of 1 avoids raft #612 but halves the speed of catching
//     up, and here a stall ends the node anyway.
//   - The transport times out after 2 s. The usual 10 s would hide a dead peer.
//   - compact.go decides on snapshots by size, because the library counts only entries. It checks
//     at random intervals, so that nodes on one machine do not write together.
//   - 10,240 trailing entries give a node half a minute to restart, at 300 entries a second.
//   - The state machine counts the applied index. The library counts entries that it handed over.
//   - bbolt runs with NoFreelistSync: otherwise each commit writes the whole free list of a file
//     that was once large. InitialMmapSize is unset, as it would grow the file by 16 MiB at a time.
//     NoSync is never an option, because votes and entries would be lost.
