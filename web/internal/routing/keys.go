package routing

import "strings"

// key is a routing key, or with isPattern any key that a topic pattern matches.
type key struct {
	text      string
	isPattern bool
}

const (
	oneWord  = "*"
	anyWords = "#"
)

func anyKey() key { return key{anyWords, true} }

// words splits a key as the broker does: the empty key has no word, and "a." has two.
func words(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, ".")
}

// keyNode is a node in the trie of an exchange's binding keys.
type keyNode struct {
	literal    map[string]*keyNode
	star, hash *keyNode
	repeats    bool // it was reached by a #, and so takes further words
	bindings   []*Binding
}

func indexKeys(bindings []*Binding, wildcards bool) *keyNode {
	root := &keyNode{}
	for _, b := range bindings {
		node := root
		for _, word := range words(b.Key) {
			node = node.child(word, wildcards)
		}
		node.bindings = append(node.bindings, b)
	}
	return root
}

func (n *keyNode) child(word string, wildcards bool) *keyNode {
	switch {
	case wildcards && word == oneWord:
		if n.star == nil {
			n.star = &keyNode{}
		}
		return n.star
	case wildcards && word == anyWords:
		if n.hash == nil {
			n.hash = &keyNode{repeats: true}
		}
		return n.hash
	}

	if n.literal == nil {
		n.literal = map[string]*keyNode{}
	}
	if n.literal[word] == nil {
		n.literal[word] = &keyNode{}
	}
	return n.literal[word]
}

// match calls found for each binding that takes the key. For a pattern, the answer is unknown where the binding
// takes only some of its keys. A binding can be reported twice, and then the better answer counts.
func (n *keyNode) match(k key, found func(*Binding, Answer)) {
	s := keySearch{words: words(k.text), isPattern: k.isPattern, found: found, seen: map[keyState]bool{}}
	s.visit(n, 0, Yes)
}

type keyState struct {
	node   *keyNode
	taken  int
	answer Answer
}

// keySearch visits each state once, so that a pattern with many # takes no exponential time.
type keySearch struct {
	words     []string
	isPattern bool
	found     func(*Binding, Answer)
	seen      map[keyState]bool
}

func (s *keySearch) visit(n *keyNode, taken int, answer Answer) {
	state := keyState{n, taken, answer}
	if n == nil || s.seen[state] {
		return
	}
	s.seen[state] = true

	s.visit(n.hash, taken, answer)
	if taken == len(s.words) {
		for _, b := range n.bindings {
			s.found(b, answer)
		}
		return
	}
	if n.repeats {
		s.visit(n, taken+1, answer)
	}

	switch word := s.words[taken]; {
	case s.isPattern && word == anyWords:
		s.visit(n, taken+1, Unknown)
		s.visit(n.star, taken, Unknown)
		s.visitLiterals(n, taken)
	case s.isPattern && word == oneWord:
		s.visit(n.star, taken+1, answer)
		s.visitLiterals(n, taken+1)
	default:
		s.visit(n.star, taken+1, answer)
		s.visit(n.literal[word], taken+1, answer)
	}
}

func (s *keySearch) visitLiterals(n *keyNode, taken int) {
	for _, child := range n.literal {
		s.visit(child, taken, Unknown)
	}
}
