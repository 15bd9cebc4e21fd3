import Administration
import Commands
import Configuration
import Syscalls

extension DocumentValue {
    /// Reads the items of a list, of which no two may have the same name.
    func entries<Entry>(
        _ section: String, _ read: (DocumentValue) throws -> Entry, named name: (Entry) -> String
    ) throws -> [Entry] {
        var seen: Set<[UInt8]> = []
        return try items(section).map { item in
            let entry: Entry = try read(item)
            guard seen.insert(Array(name(entry).utf8)).inserted else {
                throw item.failure("\(name(entry)) is given twice")
            }
            return entry
        }
    }

    var oneOrMore: [DocumentValue] {
        if case .list(let items) = content { items } else { [self] }
    }

    func name(_ member: String) throws -> String {
        let text: String = try text(member)
        guard !text.isEmpty else { throw failure("\(member) is empty") }
        return text
    }

    /// A relative path begins at `folder`.
    func path(_ member: String, in folder: String) throws -> FilePath {
        let name: String = try name(member)
        guard
            let path = FilePath(
                bytes: Array((name.hasPrefix("/") ? name : "\(folder)/\(name)").utf8))
        else { throw failure("\(member) is empty") }
        return path
    }

    func word<Word: CaseIterable>(
        _ member: String, _ read: ((String) -> Word?)? = nil, spelled spelling: (Word) -> String
    ) throws -> Word {
        let text: String = try text(member)
        guard
            let word = read?(text)
                ?? Word.allCases.first(where: { spelling($0) == text.uppercased() })
        else {
            throw failure(
                "\(member) cannot be \(text)",
                advice: "It can be \(Word.allCases.map(spelling).joined(separator: ", ")).")
        }
        return word
    }

    func count<Number: FixedWidthInteger>(_ member: String) throws -> Number {
        let text: String = try text(member)
        guard let count = try number(text).flatMap({ Number($0) }), count > 0 else {
            throw failure("\(member) must be a whole number from 1 on, and is \(text)")
        }
        return count
    }

    /// The digits of a whole number that may be written as `1_000`, `1e3` or `1000.0`; nil for any other text.
    func number(_ text: String) throws -> String? {
        if text.utf8.count > 1, text.first == "0", Int64(text) != nil {
            throw failure("\(text) is an octal number to some programs", advice: "Leave the 0 out.")
        }
        if let whole = Int64(text) { return "\(whole)" }
        let digits: String = text.filter { $0 != "_" }
        // Beyond this size a double has lost digits.
        let exact: Int64? = Double(digits).flatMap { abs($0) < 0x1p53 ? Int64(exactly: $0) : nil }
        return (Int64(digits) ?? exact).map { "\($0)" }
    }

    /// A setting's value as brokers read it.
    func setting(_ key: String, of row: Setting?) throws -> String {
        let text: String = try oneOrMore.map { try $0.text(key) }.joined(separator: ",")
        switch row?.kind {
        case .boolean?:
            let words: [String: String] = [
                "yes": "true", "on": "true", "no": "false", "off": "false",
            ]
            return words[text.lowercased()] ?? text.lowercased()
        case .int?, .short?, .long?:
            if let number = try number(text) { return number }
            return SettingUnits.plain(text, of: key)
        default: return text
        }
    }
}
