import Syscalls
package import TableWriting

/// Matches the names in a file with those of a table.
extension DeclaredColumn {
    /// Returns the column that a name in a file means; the case and the spelling count only if they tell two columns apart.
    package static func find(_ name: String, among columns: [DeclaredColumn]) -> Int? {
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
    static func named(_ columns: [DeclaredColumn], in format: SchemaGenerator) throws(Failure)
        -> [DeclaredColumn]
    {
        var taken: [String: String] = [:]
        return try columns.map { column throws(Failure) in
            var named: DeclaredColumn = column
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
