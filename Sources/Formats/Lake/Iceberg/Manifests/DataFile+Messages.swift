import Avro
import Encoding

/// The form of files in a message between brokers.
///
/// Each is a manifest's record `data_file`, which begins with a number that is not negative. A file of another spec than
/// the round's comes after the complement of that spec's id.
extension DataFile {
    /// Encodes files of a round whose new data files have `spec`; the others have one of the `known` specs.
    package static func bytes(
        of files: [DataFile], spec: PartitionSpec, known: [PartitionSpec] = []
    ) -> [UInt8] {
        var forms: Forms = Forms(specs: [spec] + known)
        var bytes: [UInt8] = []
        for file in files {
            let (own, schema) = forms.form(of: file.specId)
            if own.id != spec.id { bytes.append(long: ~own.id) }
            schema.append(file.value(path: file.name, own), to: &bytes)
        }
        return bytes
    }

    /// Reads what ``bytes(of:spec:known:)`` writes.
    package static func files(in bytes: [UInt8], spec: PartitionSpec, known: [PartitionSpec] = [])
        throws(TableError) -> [DataFile]
    {
        let number: AvroSchema = AvroSchema(own: JSON.string("int").text)
        var forms: Forms = Forms(specs: [spec] + known)
        var files: [DataFile] = []
        var position: Int = 0
        while position < bytes.count {
            var id: Int = spec.id
            var next: Int = position
            if let first = (try? number.value(in: bytes, at: &next))?.long, first < 0 {
                id = ~Int(first)
                position = next
            }
            let (own, schema) = forms.form(of: id)
            guard let value = try? schema.value(in: bytes, at: &position),
                let file = DataFile(value, own)
            else { throw .unreadable("the description of a data file is damaged") }
            files.append(file)
        }
        return files
    }

    /// Parses the schema for each spec only once.
    private struct Forms {
        let specs: [PartitionSpec]
        var schemas: [Int: AvroSchema] = [:]

        /// An unknown spec has no parts here, and a commit refuses its files.
        mutating func form(of id: Int) -> (spec: PartitionSpec, schema: AvroSchema) {
            let spec: PartitionSpec =
                specs.first { $0.id == id } ?? PartitionSpec(id: id, parts: [])
            let schema: AvroSchema =
                schemas[id] ?? AvroSchema(own: ManifestSchema.dataFile(spec, formatVersion: 2).text)
            schemas[id] = schema
            return (spec, schema)
        }
    }
}
