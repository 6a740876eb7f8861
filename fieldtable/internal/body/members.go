package body

// Member is a name in a JSON object.
type Member struct {
	Name []byte
	// Kind is that of its [Value].
	Kind byte
	// Arrays is how many arrays lie between the end of the path and its object.
	Arrays int
}

// Members calls visit for the members of the objects at a path, and of those in its arrays, up to maxArrays deep. Like
// Find, it goes on into a string that holds JSON. Unlike Find, it needs no whole value, so a truncated text still has the
// names before its end. A Member is valid during the call.
func (d *Decoder) Members(text Text, path []Step, maxArrays int, visit func(Member)) Outcome {
	return d.run(search{members: &memberList{visit: visit, maxArrays: maxArrays}}, text, path, nil)
}

// memberList makes a search list the members of its values, instead of visiting those.
type memberList struct {
	visit             func(Member)
	arrays, maxArrays int
}

// listMembers reads all of the next value.
func (s *search) listMembers() {
	tokens := &s.d.tokens
	list := s.members

	switch kind := tokens.PeekKind(); {
	case kind == '"':
		s.descendIntoString(nil, nil)

	case kind == '{':
		_, _ = tokens.ReadToken() // it was peeked at
		for !s.done && tokens.PeekKind() != '}' {
			s.listMember()
		}
		_, _ = tokens.ReadToken()

	case kind == '[' && list.arrays < list.maxArrays:
		_, _ = tokens.ReadToken()
		list.arrays++
		for !s.done && tokens.PeekKind() != ']' {
			s.listMembers()
		}
		list.arrays--
		_, _ = tokens.ReadToken()

	default:
		s.skip()
	}
}

func (s *search) listMember() {
	name, ok := s.value()
	if !ok {
		return
	}

	if kind := s.d.tokens.PeekKind(); kind != 0 {
		s.members.visit(Member{name.Text, byte(kind), s.members.arrays})
	}
	s.skip()
}
