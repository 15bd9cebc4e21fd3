/// Lines of comma-separated values (RFC 4180).
enum CSV {
    /// The fields of a line, without quotation marks and the blanks around them.
    static func fields(of line: String, separator: Character) -> [String] {
        var fields: [String] = [""]
        var isQuoted = false
        var previous: Character?
        for character in line {
            if character == "\"" {
                // Two quotation marks in a quoted field stand for one.
                if isQuoted == false, previous == "\"" { fields[fields.count - 1].append("\"") }
                isQuoted.toggle()
            } else if character == separator, !isQuoted {
                fields.append("")
            } else {
                fields[fields.count - 1].append(character)
            }
            previous = character
        }
        return fields.map { field in
            let front = field.drop(while: \.isWhitespace)
            return String(
                front.prefix(front.count - front.reversed().prefix(while: \.isWhitespace).count))
        }
    }

    /// The fields as a line; those that need it in quotation marks.
    static func line(_ fields: [String]) -> String {
        fields.map { field in
            guard field.contains(where: { "\",\n\r".contains($0) }) else { return field }
            return "\""
                + field.split(separator: "\"", omittingEmptySubsequences: false)
                .joined(separator: "\"\"") + "\""
        }.joined(separator: ",")
    }
}
