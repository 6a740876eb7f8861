package sources

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// DialectAt returns the dialect that reads the field tables of a broker product unless the user names one.
func DialectAt(product string) *fieldtable.Dialect {
	if product == source.BrokerJ {
		return fieldtable.QpidJava()
	}
	return fieldtable.Lenient()
}

// ownDialect returns the result of Source.Dialect, or nil if the source has none.
func (m *member) ownDialect() *fieldtable.Dialect {
	if m.Dialect == nil {
		return nil
	}
	return m.Dialect()
}

// dialect returns the dialect that reads the source's messages when a request names none.
func (m *member) dialect() *fieldtable.Dialect {
	if d := m.ownDialect(); d != nil {
		return d
	}
	if d := m.Archive.Dialect(); d != nil {
		return d
	}
	return fieldtable.Lenient()
}

// Dialect returns the dialect that all sources of v share, or nil if they differ. If no source has
// a dialect of its own, the broker's product decides: qpid-java for Qpid Broker-J, else lenient.
func (v View) Dialect() *fieldtable.Dialect {
	var shared *fieldtable.Dialect
	owned, differ := false, false
	for i, m := range v.members {
		d := m.dialect()
		owned = owned || m.Dialect != nil
		differ = differ || (i > 0 && d != shared)
		shared = d
	}
	switch {
	case owned && differ:
		return nil
	case owned:
		return shared
	}
	return DialectAt(v.Broker().Product)
}

// DialectOf returns the dialect of the source that m came from, or lenient if that is not in v.
func (v View) DialectOf(m archive.Message) *fieldtable.Dialect {
	if i := v.of(m); i >= 0 {
		return v.members[i].dialect()
	}
	return fieldtable.Lenient()
}

// Dialects returns the dialect of each source, in the order of [View.Archives].
func (v View) Dialects() []*fieldtable.Dialect {
	list := make([]*fieldtable.Dialect, len(v.members))
	for i, m := range v.members {
		list[i] = m.dialect()
	}
	return list
}
