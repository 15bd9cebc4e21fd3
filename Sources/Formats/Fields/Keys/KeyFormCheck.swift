import Encoding
package import KafkaProtocol
import SchemaFormats

/// Holds the keys that producers send to their table's ``StoredKeyForm``, so that equal keys have equal bytes.
///
/// A key passes if it has exactly the bytes that Strom's writers would give it. Other bytes would hash to another
/// partition, and would begin another row of a merged table.
package final class KeyFormCheck {
    /// What becomes of a key.
    package enum Outcome: Equatable {
        case passed
        /// It passes once the table has stored this longer form.
        case extends(String)
        /// These sentences say how it must be written.
        case refused(String)
    }

    private let stored: StoredKeyForm
    /// The decoded key of a created table.
    private let column: Column?
    private let showsKeys: Bool
    private let supplier: () -> any SchemaSupplier
    private lazy var keys: TopicKeys = TopicKeys(supplier())
    /// The bytes before, between and behind the values of a key; empty if every key needs decoding.
    private let literals: [[UInt8]]
    /// For each field of the key, the names that it has had.
    private let names: [[String]]
    /// The kind of each value's column.
    private let kinds: [Column.Kind?]

    private static let header: [UInt8] = Array(RecordPart.key.header.utf8)
    /// A refusal quotes only so much of a key.
    private static let maxQuotedBytes: Int = 200

    /// Without `showsKeys`, a refusal has none of the key's values, which may be masked.
    package init(
        _ stored: StoredKeyForm, of column: Column?, showsKeys: Bool,
        _ supplier: @escaping () -> any SchemaSupplier
    ) {
        self.stored = stored
        self.column = column
        self.showsKeys = showsKeys
        self.supplier = supplier
        literals = stored.form.flatMap { $0.isInHeader ? nil : $0.literals } ?? []
        names =
            column?.kind == .record
            ? column?.parts.filter { $0.kind != .extra }.map(\.sourceNames) ?? [] : []
        kinds = (stored.form?.names ?? []).map { name in
            guard let name else { return column?.kind }
            return column?.parts.first { $0.sourceNames.contains(name) }?.kind
        }
    }

    /// Throws only what the supplier throws.
    package func outcome(of key: RawSpan, in record: borrowing Record) throws -> Outcome {
        var hasHeader: Bool = false
        record.forEachHeader { if $0.name.equals(Self.header) { hasHeader = true } }
        let mayHaveFrame: Bool = hasHeader || key.byteCount >= 5 && key[at: 0] == 0
        var scanner: JSONScanner = JSONScanner(key)
        guard hasHeader || !isPlain(key), column != nil || mayHaveFrame || scanner.peek() == "{"
        else { return .passed }
        guard try keys.identity(of: key, in: record) != nil else {
            guard let form = stored.form, column != nil || mayHaveFrame && !form.frame.isEmpty
            else { return .passed }
            return .refused(refusal + advice(on: key))
        }
        let own: KeyForm = keys.form
        var next: StoredKeyForm = stored
        let form: KeyForm = stored.form ?? own
        guard form.pattern.count <= KeyForms.maxPatternBytes else {
            return .refused("The key has too many members, or too long a schema.")
        }
        next.form = form
        var fits: Bool = own.frame == form.frame && own.isInHeader == form.isInHeader
        var spelling: [UInt8]?
        if own.isJSON {
            let escapes: Bool? = KeyTraits(of: key, own, in: 0, of: 1).escapesText
            next.escapesText = stored.escapesText ?? escapes
            let text: RawSpan = key.extracting(droppingFirst: own.isInHeader ? 0 : own.frame.count)
            let connect: Range<Int>? = ConnectSchema.split(text, expecting: nil)?.payload
            let json: JSON? = try? JSON.read(
                text.extracting(connect ?? 0..<text.byteCount).array, numbers: .exact)
            if stored.isNew, connect == nil, !names.isEmpty, let members = json?.members,
                !members.allSatisfy({ names.joined().contains($0.0) })
                    || stored.form == nil && members.count != names.count
            {
                return .refused(
                    "The key must have exactly the members \(names.map { $0[0] }.joined(separator: ", "))."
                )
            }
            spelling = json.flatMap {
                self.spelling(of: $0, as: connect == nil ? column : nil, in: next)
            }
            // The rows of an audited table may have any spelling of their values, and their producers must keep to it.
            fits =
                fits
                && (spelling?.elementsEqual(text.array) == true
                    || !stored.isNew && own == form
                        && escapes ?? next.escapesText == next.escapesText)
        }
        guard fits else { return .refused(refusal + advice(spelling, in: next)) }
        return next.text == stored.text ? .passed : .extends(next.text)
    }

    /// Says how a key must be written that the table cannot decode, such as the bare value of its only column.
    package func advice(on key: RawSpan) -> String {
        let names: [String] = names.map { $0[0] }
        let value: JSON = (try? JSON.read(key.array, numbers: .exact)) ?? .string(key.string)
        var known: StoredKeyForm = stored
        if known.form == nil, key[at: 0] != 0, !names.isEmpty {
            let sample: [UInt8] = Array(JSON.object(names.map { ($0, .int(0)) }).text.utf8)
            known.form = unsafe KeyForm(like: sample.span.bytes)
        }
        guard names.count == 1, value.members == nil, let kind = column?.parts[0].kind,
            kind == .string || (value.string == nil) == (kind == .long || kind == .double)
        else { return advice(nil, in: known) }
        let member: JSON = kind == .string ? .string(value.string ?? value.text) : value
        return advice(spelling(of: .object([(names[0], member)]), as: column, in: known), in: known)
    }

    private var refusal: String {
        "The key is not written like the table's other keys, so its row could be doubled."
    }

    private func spelling(of key: JSON, as column: Column?, in known: StoredKeyForm) -> [UInt8]? {
        guard let form = known.form, form.isJSON else { return nil }
        let usual: JSON = known.isNew ? column.map { key.spelled(as: $0) } ?? key : key
        return form.text(of: usual, escapesText: known.escapesText ?? form.isLikePython)
    }

    private func advice(_ spelling: [UInt8]?, in known: StoredKeyForm) -> String {
        guard let form = known.form else { return "" }
        var advice: String = ""
        if form.isJSON {
            let shown: [UInt8]? = showsKeys ? spelling : nil
            advice +=
                (shown == nil ? " Write it in the layout " : " Write it exactly as ")
                + String(
                    decoding: (shown ?? form.pattern).prefix(Self.maxQuotedBytes), as: UTF8.self)
            advice +=
                form.frame.isEmpty && !form.isLikePython
                ? #" (in Python: json.dumps(key, separators=(",", ":"), ensure_ascii=\#(known.escapesText == true ? "True" : "False")))."#
                : "."
        }
        guard let identifier = unsafe SchemaIdentifier(atFrontOf: form.frame.span.bytes) else {
            return advice
        }
        let place: String = form.isInHeader ? "in a header" : "in front of it"
        return advice + " Serialize it with the schema with \(identifier), which must be \(place)."
    }

    /// Tells without decoding whether a key has the stored form, and only plain values in the usual spelling.
    private func isPlain(_ key: RawSpan) -> Bool {
        var end: Int = 0
        for (index, literal) in literals.enumerated() {
            if index > 0 {
                guard let next = key.endOfPlainValue(at: end),
                    KeySpelling.isUsual(key.extracting(end..<next), as: kinds[index - 1])
                else { return false }
                end = next
            }
            guard end + literal.count <= key.byteCount,
                key.extracting(end..<end + literal.count).equals(literal)
            else { return false }
            end += literal.count
        }
        return !literals.isEmpty && (end == key.byteCount || stored.form?.isJSON == false)
    }
}
