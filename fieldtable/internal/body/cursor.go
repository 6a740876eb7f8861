package body

// Cursor reads the members of nested objects in their order, for a caller that skips most of them. After each name
// comes one call of Enter, Value or Skip. Once the text stops being JSON, there are no more names.
type Cursor struct{ search search }

// Object returns a cursor inside the object that a text begins with. It is valid until d is used again.
func (d *Decoder) Object(text Text) (c Cursor, ok bool) { return d.object(text) }

// Within returns a cursor inside the object that a string holds, as a path goes on there. c must wait until that ends.
func (c *Cursor) Within(v Value) (inner Cursor, ok bool) {
	if v.Kind != '"' || !holdsJSON(v.Text) {
		return inner, false
	}

	outer := c.search.d
	if outer.embedded == nil {
		outer.embedded = new(tokenizer)
	}
	return outer.embedded.object(Text{v.Text, true})
}

func (d *tokenizer) object(text Text) (c Cursor, ok bool) {
	d.begin(text.Bytes)
	c.search = search{d: d, end: int64(len(text.Bytes))}
	if text.Whole {
		c.search.end = -1
	}

	if c.Kind() != '{' {
		return c, false
	}
	c.Enter()
	return c, true
}

// Name returns that of the next member, valid until the next call. At the end of an object it leaves that instead.
func (c *Cursor) Name() (name []byte, ok bool) {
	if c.search.done {
		return nil, false
	}
	if c.Kind() == '}' {
		c.Enter()
		return nil, false
	}

	v, ok := c.search.value()
	return v.Text, ok
}

// Kind returns that of the next [Value], or 0 if it is not JSON.
func (c *Cursor) Kind() byte { return byte(c.search.d.tokens.PeekKind()) }

// Enter goes into the next value, which is an object.
func (c *Cursor) Enter() {
	_, err := c.search.d.tokens.ReadToken()
	c.search.check(err)
}

// Value reads the next value. It is valid until the next call.
func (c *Cursor) Value() (v Value, ok bool) { return c.search.value() }

// Skip passes over the next value.
func (c *Cursor) Skip() { c.search.skip() }
