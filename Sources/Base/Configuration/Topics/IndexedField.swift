/// An item of `strom.index` other than `key`: `key.PATH`, `value.PATH` or `headers.NAME`.
package struct IndexedField: Sendable, Equatable {
    /// The topic's setting.
    package static let setting: String = "strom.index"
    static let maxFields: Int = 8

    /// `key`, `value` or `headers`, and the names behind it.
    package let path: [String]

    /// Nil for a text that names no single field.
    package init?(_ text: String) {
        guard !text.contains(":"), let path = FieldMask(text)?.path, path.count > 1,
            !path.contains("*")
        else { return nil }
        self.path = path
    }

    /// The fields in a value of the setting, sorted; nil if it asks for no index, or cannot be read.
    package static func list(_ text: String) -> [IndexedField]? { list(listItems(text)) }

    static func list(_ items: [String]) -> [IndexedField]? {
        let fields = items.sorted().compactMap(IndexedField.init)
        let isWhole = items.contains("key") && fields.count == items.count - 1
        return isWhole && fields.count <= maxFields ? fields : nil
    }

    package var name: String { path.joined(separator: ".") }
}
