package query

// contractCheck is the condition
//
//	violates()
//
// Are the headers other than the contract of the message's source says? Without a contract that is
// unknown.
type contractCheck struct{}

func (contractCheck) eval(s *Scratch) truths {
	origin := s.message.Origin()
	if origin == nil || origin.Contract == nil {
		return isUnknown
	}
	s.bytesRead += int64(s.message.HeaderSize())
	violates, known := origin.Contract.Violates(s.message, s.dialect)
	if !known {
		return noOrYes
	}
	return truthOf(violates)
}

// shape leaves it open: names and types do not say what values may be.
func (contractCheck) shape(*shapeView) truths { return anyTruth }

func (contractCheck) cost() cost               { return costWalk }
func (contractCheck) append(dst []byte) []byte { return append(dst, "violates()"...) }

// NeedsContract reports whether the filter has violates().
func (q *Filter) NeedsContract() bool {
	for l, name := (lexer{src: q.String()}), false; ; {
		t, err := l.next()
		switch {
		case err != nil || t.kind == tokEnd:
			return false
		case name && t.kind == tokPunct && t.text == "(":
			return true
		}
		name = t.kind == tokWord && t.text == "violates"
	}
}
