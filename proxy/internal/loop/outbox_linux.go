package loop

// An outbox holds small writes while a loop goes through its events, and then sends them back to
// back. That wakes the receivers less often.
type outbox struct {
	open   bool
	bytes  []byte
	writes []heldWrite
}

// A heldWrite is a request or the end of an answer, as the state of its exchange says.
type heldWrite struct {
	x    *exchange
	data []byte
	err  error
}

// maxHeld is the size of the largest write that is worth a copy.
const maxHeld = 4 << 10

// send writes p for x, now or in flush, and continues the exchange after that.
func (o *outbox) send(x *exchange, p []byte, mayWait bool) {
	if !o.open || !mayWait || len(p) > maxHeld {
		x.sent(x.send(p))
		return
	}
	x.lent++
	o.bytes = append(o.bytes, p...)
	o.writes = append(o.writes, heldWrite{x: x, data: o.bytes[len(o.bytes)-len(p):]})
}

// flush closes the outbox and sends what it holds.
func (o *outbox) flush() {
	o.open = false
	for i := range o.writes {
		o.writes[i].send()
	}
	for i := range o.writes {
		o.writes[i].resume()
	}
	clear(o.writes)
	o.writes, o.bytes = o.writes[:0], o.bytes[:0]
}

func (w *heldWrite) send() {
	if w.x.c != nil {
		defer w.x.c.rescue()
		w.err = w.x.send(w.data)
	}
}

func (w *heldWrite) resume() {
	if w.x.lent--; w.x.c != nil {
		defer w.x.c.rescue()
		w.x.sent(w.err)
	}
}
