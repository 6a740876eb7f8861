package failure

func readWolverine(r *Reader) bool {
	f := r.thrown()
	f.Type = r.header("exception-type")
	f.Message = r.unpacked(Exception, r.header("exception-message"))
	f.Stack = r.unpacked(Stack, r.header("exception-stack"))
	setText(&f.Queue, queueOf(r.header("original-destination")))
	f.setTime(unixTime(r.number("failed-at")))
	f.Attempts = max(f.Attempts, r.number("attempts"))
	return true
}
