package lake

import (
	"encoding/base64"
	"encoding/binary"

	flatbuffers "github.com/google/flatbuffers/go"
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// arrowSchemaKey names the file metadata in which Arrow readers look for the columns' Arrow types.
const arrowSchemaKey = "ARROW:schema"

// Members of the union Type in Arrow's format/Schema.fbs.
const (
	arrowInt       = 2
	arrowBinary    = 4
	arrowUtf8      = 5
	arrowBool      = 6
	arrowTimestamp = 10
	arrowStruct    = 13
	arrowMap       = 17
)

// footer is the part of a [parquet.GenericWriter] that reaches the file's metadata.
type footer interface {
	Schema() *parquet.Schema
	SetKeyValueMetadata(key, value string)
}

// declareArrowSchema adds the Arrow types of the columns to the file. It is called before Close.
//
// In a lake, source is both a column and a partition key. pyarrow, and so pandas, types a partition
// key as a dictionary of strings and refuses a column of the same name and another type. Dropping
// the column or renaming the key would break queries, so the column is declared a dictionary too.
func (w *Writer) declareArrowSchema() {
	if f, ok := any(w.file).(footer); ok {
		f.SetKeyValueMetadata(arrowSchemaKey, arrowSchema(f.Schema()))
	}
}

// arrowSchema returns the columns as an Arrow IPC schema message, in base64.
func arrowSchema(columns *parquet.Schema) string {
	b := flatbuffers.NewBuilder(0)
	fields := arrowFields(b, columns.Fields())
	b.StartObject(4) // Schema
	b.PrependUOffsetTSlot(1, fields, 0)
	header := b.EndObject()

	const version5, headerSchema = 4, 1
	b.StartObject(5) // Message
	b.PrependInt16Slot(0, version5, 0)
	b.PrependByteSlot(1, headerSchema, 0)
	b.PrependUOffsetTSlot(2, header, 0)
	b.Finish(b.EndObject())

	message := b.FinishedBytes()
	message = append(message, make([]byte, -len(message)&7)...)
	const continuation = "\xff\xff\xff\xff"
	framed := binary.LittleEndian.AppendUint32([]byte(continuation), uint32(len(message))) // #nosec G115 -- a few KiB
	return base64.StdEncoding.EncodeToString(append(framed, message...))
}

// arrowFields builds a vector of Field tables.
func arrowFields(b *flatbuffers.Builder, fields []parquet.Field) flatbuffers.UOffsetT {
	var tables []flatbuffers.UOffsetT
	for _, f := range fields {
		name, children := b.CreateString(f.Name()), arrowFields(b, f.Fields())
		kind, details := arrowType(b, f)
		var dictionary flatbuffers.UOffsetT
		if f.Name() == "source" {
			index := arrowSignedInt(b, 32)
			b.StartObject(4) // DictionaryEncoding
			b.PrependUOffsetTSlot(1, index, 0)
			dictionary = b.EndObject()
		}
		b.StartObject(7) // Field
		b.PrependUOffsetTSlot(0, name, 0)
		b.PrependBoolSlot(1, f.Optional(), false)
		b.PrependByteSlot(2, kind, 0)
		b.PrependUOffsetTSlot(3, details, 0)
		b.PrependUOffsetTSlot(4, dictionary, 0)
		b.PrependUOffsetTSlot(5, children, 0)
		tables = append(tables, b.EndObject())
	}
	return b.CreateVectorOfTables(tables)
}

// arrowType builds the type of a field. It covers the Parquet types that row uses.
func arrowType(b *flatbuffers.Builder, f parquet.Field) (kind byte, details flatbuffers.UOffsetT) {
	var isTime, isText bool
	if logical := f.Type().LogicalType(); logical != nil {
		_, isTime = logical.Value.(*format.TimestampType)
		_, isText = logical.Value.(*format.StringType)
	}
	switch {
	case f.Repeated(): // the entries of a map
		kind = arrowStruct
	case !f.Leaf():
		kind = arrowMap
	case isTime:
		const microsecond = 2
		zone := b.CreateString("UTC")
		b.StartObject(2)
		b.PrependInt16Slot(0, microsecond, 0)
		b.PrependUOffsetTSlot(1, zone, 0)
		return arrowTimestamp, b.EndObject()
	case isText:
		kind = arrowUtf8
	case f.Type().Kind() == parquet.Int32:
		return arrowInt, arrowSignedInt(b, 32)
	case f.Type().Kind() == parquet.Int64:
		return arrowInt, arrowSignedInt(b, 64)
	case f.Type().Kind() == parquet.Boolean:
		kind = arrowBool
	default:
		kind = arrowBinary
	}
	b.StartObject(0)
	return kind, b.EndObject()
}

func arrowSignedInt(b *flatbuffers.Builder, bits int32) flatbuffers.UOffsetT {
	b.StartObject(2)
	b.PrependInt32Slot(0, bits, 0)
	b.PrependBoolSlot(1, true, false)
	return b.EndObject()
}
