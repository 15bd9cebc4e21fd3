import Configuration
import KeyLookups
import RecordText
import ServiceMessages

extension RecordQuery {
    /// Refuses a lookup by a field that a mask may hide, because its result would tell the field's value.
    ///
    /// The topic's records may have the schemas of other subjects, so the first record of the index is looked at too.
    /// The refusal thus does not depend on the value that is sought.
    func checkOpen(_ field: IndexedField, in reader: KeyReader) throws {
        guard masks.contains(where: { $0.first == field.path.first }) else { return }
        var isHidden: Bool = try decoder.hides(field)
        if !isHidden {
            _ = try reader.page(KeySearch(), at: [], limit: 1) {
                isHidden = try hides(field, in: $0) == true
            }
        }
        if isHidden { throw ApiError(403, "strom.api.masked.fields applies to \(field.name)") }
    }

    /// Whether a mask may hide the field by which a record was found; nil if the caller cannot decode the record.
    func hides(_ field: IndexedField?, in found: FoundKey) throws -> Bool? {
        guard let field, !masks.isEmpty else { return false }
        var isHidden: Bool? = false
        try found.show { record, _, _ in isHidden = try decoder.hides(field, in: record) }
        return isHidden
    }
}
