package import Encoding
import Fields
import Syscalls
import TableWriting

/// A column of the table into which a file is loaded, or a part of one.
package struct FileColumn: Equatable {
    typealias Kind = Column.Kind

    package var name: String
    var kind: Kind
    var precision: Int = 0
    var scale: Int = 0
    var fields: [FileColumn] = []
    /// Its other names in the table's schemas.
    var aliases: [String] = []
    var isRequired: Bool = false
    /// Whether a whole number has only 32 bits.
    var isSmall: Bool = false
}

extension FileColumn {
    /// Reads a column of a table's description.
    package init(described json: JSON) {
        let type: String = json["type"]?.string ?? ""
        self.init(
            name: json["name"]?.string ?? "",
            kind: Kind(rawValue: json["kind"]?.string ?? type) ?? .json)
        precision = Int(json["precision"]?.integer ?? 0)
        scale = Int(json["scale"]?.integer ?? 0)
        fields = (json["fields"]?.items ?? []).map(FileColumn.init)
        if json["variant"]?.boolean == true { (kind, fields) = (.variant, []) }
        aliases = json["sourceNames"]?.items?.compactMap(\.string) ?? []
        isRequired = json["required"]?.boolean ?? false
        isSmall = type == "int" || json["declaredType"]?.string == "int"
    }

    /// Creates a column of a type that a user has named.
    init(_ name: String, ofType text: String) throws(Failure) {
        let words: [String] = text.lowercased().split { "(), ".contains($0) }.map(String.init)
        let synonyms: [String: Kind] = [
            "int": .long, "integer": .long, "bigint": .long, "text": .string, "varchar": .string,
            "bool": .boolean,
        ]
        let simple: [Kind] = [
            .string, .boolean, .long, .float, .double, .decimal, .date, .timestamp, .timestamptz,
            .variant,
        ]
        let digits: [Int] = words.dropFirst().compactMap { Int($0) }
        guard let kind = words.first.flatMap({ synonyms[$0] ?? Kind(rawValue: $0) }),
            simple.contains(kind),
            kind == .decimal
                ? digits.count == 2 && 1...38 ~= digits[0] && 0...digits[0] ~= digits[1]
                : words.count == 1
        else {
            throw Failure(
                "\(text) is no type for the column \(name)",
                advice:
                    "The types are string, boolean, int, long, float, double, decimal(PRECISION,SCALE), date, timestamp, timestamptz and variant."
            )
        }
        self.init(name: name, kind: kind, precision: digits.first ?? 0, scale: digits.last ?? 0)
        isSmall = words[0].hasPrefix("int")
    }

    private var typeWord: String {
        kind == .record ? "struct" : kind == .long && isSmall ? "int" : kind.rawValue
    }

    /// The column as PUT /table takes it.
    package var declaration: JSON {
        var members: [(String, JSON)] = [("name", .string(name)), ("type", .string(typeWord))]
        if kind == .decimal { members += [("precision", JSON(precision)), ("scale", JSON(scale))] }
        if !fields.isEmpty {
            members.append(
                ("fields", .array(fields.filter { $0.kind != .extra }.map(\.declaration))))
        }
        return .object(members)
    }

    /// Its type for people, such as `decimal(18,2)` or `list<string>`.
    package var typeName: String {
        switch kind {
        case .decimal: "decimal(\(precision),\(scale))"
        case .list, .map: "\(typeWord)<\(fields.map(\.typeName).joined(separator: ", "))>"
        case .record, .union:
            "\(typeWord)<\(fields.map { "\($0.name) \($0.typeName)" }.joined(separator: ", "))>"
        case .extra: "json"
        default: typeWord
        }
    }

    /// Whether a value can be any JSON, so that a cell of CSV has its JSON text.
    package var isJSON: Bool { [.json, .extra, .variant].contains(kind) }

    /// Whether a struct takes members that it does not declare.
    var isOpen: Bool { fields.contains { $0.kind == .extra } }

    var isNumber: Bool { [.long, .decimal, .float, .double].contains(kind) }

    // MARK: Names

    /// Returns the column that a name in a file means; the case and the spelling count only if they tell two columns apart.
    static func find(_ name: String, among columns: [FileColumn]) -> Int? {
        columns.firstIndex { $0.name == name } ?? columns.firstIndex { $0.aliases.contains(name) }
            ?? [plainName(name), SchemaGenerator.avro.fieldName(of: name)].lazy.compactMap {
                plain in
                columns.firstIndex { $0.name == plain }
                    ?? columns.firstIndex { $0.name.lowercased() == plain.lowercased() }
            }.first
    }

    /// Returns the name that a new column gets in a table of this format.
    static func name(for given: String, in format: SchemaGenerator) -> String {
        format == .avro ? plainName(given) : format.fieldName(of: given)
    }

    /// Gives columns the names that a table of this format allows.
    ///
    /// It throws if two would get the same, because a later file could not say which of them it means.
    static func named(_ columns: [FileColumn], in format: SchemaGenerator) throws(Failure)
        -> [FileColumn]
    {
        var taken: [String: String] = [:]
        return try columns.map { column throws(Failure) in
            var named: FileColumn = column
            named.name = name(for: column.name, in: format)
            let key: String = format == .avro ? named.name.lowercased() : named.name
            guard let other = taken.updateValue(column.name, forKey: key) else {
                return named
            }
            throw Failure(
                "the columns \(other) and \(column.name) would both be named \(named.name)",
                advice:
                    "Rename one. For CSV, --header replaces the names, if --skip-lines passes over their line."
            )
        }
    }

    /// `Größe (cm)` becomes `Groesse_cm`.
    static func plainName(_ name: String) -> String {
        let isKept: (Character) -> Bool = { $0.isLetter || $0.isNumber || $0 == "_" }
        guard !name.allSatisfy({ $0.isASCII && isKept($0) }) || name.isEmpty || name.hasPrefix("__")
        else {
            return SchemaGenerator.avro.fieldName(of: name)
        }
        let words: [String] = name.split { !isKept($0) || $0 == "_" }.map { word in
            word.map { letter in
                guard
                    let plain = spellings.first(where: {
                        $0.key.contains(letter.lowercased().first ?? letter)
                    })?.value
                else { return String(letter) }
                return letter.isUppercase ? plain.prefix(1).uppercased() + plain.dropFirst() : plain
            }.joined()
        }
        return words.isEmpty
            ? "column" : SchemaGenerator.avro.fieldName(of: words.joined(separator: "_"))
    }

    private static let spellings: KeyValuePairs<String, String> = [
        "äæ": "ae", "öœø": "oe", "ü": "ue", "ß": "ss", "àáâãåąă": "a", "çćč": "c", "ď": "d",
        "èéêëęě": "e", "ğ": "g", "ìíîïı": "i",
        "ł": "l", "ñńň": "n", "òóôõő": "o", "ř": "r", "śšşș": "s", "ťț": "t", "ùúûůű": "u",
        "ýÿ": "y", "źżž": "z",
    ]
}
