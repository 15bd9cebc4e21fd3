import Encoding

/// The one ``KeyForm`` that a created or a merged table takes: the value of its setting `strom.table.key.form`.
///
/// The value has up to four words: the table's origin, the frame, the pattern of the JSON, and whether text is escaped.
/// Each is added when a key first shows it, so the controller only has to check that a new value begins with the old one.
package struct StoredKeyForm: Sendable {
    /// Whether every key of the table was checked; otherwise a key audit has seen only the frames and layouts of its keys.
    package let isNew: Bool
    /// Nil while the table has had no key with a frame or in JSON.
    package internal(set) var form: KeyForm?
    /// Nil while no key has had a character outside ASCII.
    var escapesText: Bool?

    private static let headerPrefix: String = "header:"

    /// Nil if the text is empty or damaged.
    package init?(_ text: String?) {
        let words: [Substring] = text?.split(separator: " ") ?? []
        guard let origin = words.first, words.count != 2 else { return nil }
        isNew = origin == "new"
        guard words.count > 2 else { return }
        let isInHeader: Bool = words[1].hasPrefix(Self.headerPrefix)
        let digits: Substring = words[1].dropFirst(isInHeader ? Self.headerPrefix.count : 0)
        guard let frame = digits == "-" ? [] : [UInt8](hexadecimal: digits),
            let pattern = words[2] == "-" ? [] : Base64.bytes(words[2])
        else { return nil }
        form =
            pattern.isEmpty
            ? KeyForm(frame: frame, isInHeader: isInHeader)
            : unsafe KeyForm(like: pattern.span.bytes, frame: frame, isInHeader: isInHeader)
        escapesText = words.dropFirst(3).first.map { $0 == "escaped" }
    }

    /// The form of a table whose keys an audit has counted; nil if they have several.
    package init?(audited forms: KeyForms) {
        guard forms.isUniform(ignoringPartitions: true) else { return nil }
        isNew = forms.isEmpty
        guard let use = forms.commonest.first, use.form != .bytes else { return }
        form = use.form
        escapesText = use.traits.escapesText
    }

    package var text: String {
        var words: [String] = [isNew ? "new" : "audited"]
        if let form {
            words.append(
                (form.isInHeader ? Self.headerPrefix : "")
                    + (form.frame.isEmpty ? "-" : form.frame.hexadecimal))
            words.append(form.isJSON ? Base64.text(form.pattern) : "-")
            if let escapesText { words.append(escapesText ? "escaped" : "unescaped") }
        }
        return words.joined(separator: " ")
    }
}
