extension Double {
    /// The number as Java prints it: with an exponent below 0.001 and from ten millions on, as in `1.0E7`.
    package var javaText: String {
        guard isFinite, self != 0, magnitude < 1e-3 || magnitude >= 1e7 else { return description }
        let parts: [Substring] = magnitude.description.split(separator: "e")
        let all: Substring = parts[0].filter(\.isNumber)[...]
        let significant: Substring = all.drop { $0 == "0" }
        let exponent: Int =
            (parts.dropFirst().first.flatMap { Int($0) } ?? 0) + parts[0].prefix { $0 != "." }.count
            - 1 - (all.count - significant.count)
        var rest: Substring = significant.dropFirst()
        while rest.last == "0" { rest.removeLast() }
        return
            "\(self < 0 ? "-" : "")\(significant.prefix(1)).\(rest.isEmpty ? "0" : rest)E\(exponent)"
    }
}
