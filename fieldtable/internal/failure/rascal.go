package failure

// readRascal reads what the recovery strategies republish and forward write into the table "rascal". They record
// an error's message and code, and no stack.
func readRascal(r *Reader) bool {
	rascal, _ := field(r.table, "rascal").Table()
	thrown, ok := field(rascal, "error").Table()
	if !ok {
		return false
	}
	rejected := isRejection(r.failure.Reason)
	f := r.thrown()
	f.Type = r.textOf(field(thrown, "code"))
	f.Message = r.unpacked(Exception, r.textOf(field(thrown, "message")))
	setText(&f.Queue, r.textOf(field(rascal, "originalQueue")))
	recoveries, _ := field(rascal, "recovery").Table()
	recovery, _ := field(recoveries, string(f.Queue)).Table()
	if !field(recovery, "immediateNack").IsZero() { // which overwrites the counts
		f.Attempts = 0
		return true
	}
	failures := r.numberOf(field(recovery, "republished")) + r.numberOf(field(recovery, "forwarded"))
	if rejected {
		failures++
	}
	f.Attempts = max(f.Attempts, failures)
	return true
}
