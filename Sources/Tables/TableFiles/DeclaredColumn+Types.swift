package import Encoding
import Syscalls
package import TableWriting

/// The types of the columns into which a file is loaded, as a table's description and a user name them.
extension DeclaredColumn {
    /// Reads a column of a table's description.
    package init(described json: JSON) {
        let type: String = json["type"]?.string ?? ""
        let kind: Kind = Kind(described: json["kind"]?.string ?? type)
        let isInt: Bool = kind == .long && [type, json["declaredType"]?.string].contains("int")
        let isVariant: Bool = json["variant"]?.boolean == true
        self.init(
            name: json["name"]?.string ?? "", kind: isVariant ? .variant : isInt ? .int : kind,
            isRequired: json["required"]?.boolean ?? false,
            precision: Int(json["precision"]?.integer ?? 0),
            scale: Int(json["scale"]?.integer ?? 0),
            fields: isVariant ? [] : (json["fields"]?.items ?? []).map(Self.init(described:)))
        aliases = json["sourceNames"]?.items?.compactMap(\.string) ?? []
    }

    /// Creates a column of a type that a user has named.
    init(_ name: String, ofType text: String) throws(Failure) {
        let words: [String] = text.lowercased().split { "(), ".contains($0) }.map(String.init)
        let synonyms: [String: Kind] = [
            "integer": .int, "bigint": .long, "text": .string, "varchar": .string,
            "bool": .boolean,
        ]
        let simple: [Kind] = [
            .string, .boolean, .int, .long, .float, .double, .decimal, .date, .timestamp,
            .timestamptz,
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
    }

    /// The column as PUT /table takes it.
    package var declaration: JSON {
        var members: [(String, JSON)] = [("name", .string(name)), ("type", .string(kind.rawValue))]
        if kind == .decimal { members += [("precision", JSON(precision)), ("scale", JSON(scale))] }
        if !fields.isEmpty {
            members.append(
                ("fields", .array(fields.filter { $0.kind != .extra }.map(\.declaration))))
        }
        return .object(members)
    }

    /// Whether a value can be any JSON, so that a cell of CSV has its JSON text.
    package var isJSON: Bool { [.json, .extra, .variant].contains(kind) }

    /// Whether a struct takes members that it does not declare.
    var isOpen: Bool { fields.contains { $0.kind == .extra } }
}

extension DeclaredColumn.Kind {
    /// Reads the name of a `Column.Kind`.
    init(described name: String) {
        self = name == "record" ? .struct : Self(rawValue: name) ?? .json
    }
}
