package import SchemaCore

/// The reasons for skipping a change that an alert may give.
///
/// Alerts and the log reach people who may not read the table. A decoder's reason can quote a value, and its path can have
/// the keys of a map. So only these fixed sentences are shown, with a field that a schema or `strom.merge` has named.
enum MergeFlaw: String {
    case noObject = "it is neither a JSON object nor has it a schema"
    case connectJSON = "it is Connect's JSON with a schema; set schemas.enable=false, or use Avro"
    case protobuf = "it is Protobuf, and only Avro and JSON can be merged by fields"
    case mixedFormats = "one of the change and the row is Avro, and the other JSON"
    case noAvro = "it has no schema id, and the table's schema is Avro"
    case foreignSchema =
        "its schema is not in the table's subject, as confluent.value.subject.name.strategy names it"
    case noWideVersion = "no version of the schema has the fields and types of all others"
    case noEvent = "it is no change event of Debezium with a row in after"
    case unusableSchema = "its schema is not in the registry, or cannot be used"
    case noSchema = "the row has no schema"
    case noRecord = "its schema is no record"
    case extraBytes = "it has more bytes than its schema"
    case lackingField = "no version of the schema has it together with the row's other fields"
    case unknownColumn = "its header strom.columns names a field that the schema lacks"
    case unknownField = "strom.merge names it, but no version of the schema has it"
    case notNullable = "it cannot be null"
    case noValue = "it has neither a value nor a default"
    case noVersion = "it has no version that is a number, a time or a text"
    case noNumber = "sum needs a number"
    case noFactor = "product needs a number"
    case decimalFactor = "product takes no decimal, whose scale would grow; use a double"
    case noBoolean = "bool_and and bool_or need true or false"
    case noOrder = "min and max need a number, a time or a text"
    case mixedTypes = "a text cannot be compared with a number or a time"
    case overflow = "the sum does not fit the field"
    case productOverflow = "the product does not fit the field"
    case tooLarge = "the merged row would be larger than max.message.bytes"
}

extension DataError {
    init(_ flaw: MergeFlaw) { self.init(flaw.rawValue) }

    /// Nil for an error of a decoder.
    var flaw: MergeFlaw? { MergeFlaw(rawValue: reason) }

    /// A description that has nothing of the record's content.
    package var withoutContent: String {
        flaw == nil ? "it or the merged row does not fit its schema" : description
    }
}
