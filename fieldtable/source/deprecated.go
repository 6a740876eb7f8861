package source

// String returns the name of the mode. It keeps the method of broker.Mode, which is an alias.
func (m Mode) String() string { return string(m) }
