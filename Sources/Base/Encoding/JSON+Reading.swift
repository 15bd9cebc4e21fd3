extension JSON {
    /// Reads one value (RFC 8259) from UTF-8; nil if the bytes are anything else.
    package init?(reading bytes: [UInt8]) {
        guard let value = try? JSON.read(bytes) else { return nil }
        self = value
    }

    /// The place at which a text stops being JSON; both numbers count from 1.
    package struct SyntaxError: Error, Equatable {
        package let line: Int
        package let column: Int

        /// The place of a byte in UTF-8; columns count characters.
        package init(at position: Int, in bytes: [UInt8]) {
            let before = bytes.prefix(position)
            line = before.count { $0 == 0x0a } + 1
            column = before.reversed().prefix { $0 != 0x0a }.count { $0 & 0xc0 != 0x80 } + 1
        }

        /// The place of a value in valid JSON; `path` has its index in each array or object around it.
        package init(atPath path: [Int], in bytes: [UInt8]) {
            var scanner = unsafe JSONScanner(bytes.span.bytes, maxDepth: maxDepth)
            for index in path { scanner.descend(to: index) }
            self.init(at: scanner.value().lowerBound, in: bytes)
        }
    }

    /// What becomes of a number that is no `Int64`.
    package enum Numbers: Sendable {
        /// The nearest `double`. Spellings such as `007` and `1.` are numbers too.
        case rounded
        /// A `decimal`, and so does `-0`. Only the spellings of RFC 8259 are numbers.
        case exact
    }

    /// Arrays and objects may nest this deep: each level takes stack.
    package static let maxDepth = 200

    /// Reads one value from UTF-8, or says where that fails.
    package static func read(_ bytes: [UInt8], numbers: Numbers = .rounded) throws(SyntaxError)
        -> JSON
    {
        var scanner = unsafe JSONScanner(bytes.span.bytes, maxDepth: maxDepth)
        let value = scanner.tree(numbers)
        if scanner.finish() { return value }
        throw SyntaxError(at: scanner.failure?.position ?? 0, in: bytes)
    }

    /// The member of an object with this name.
    package subscript(name: String) -> JSON? {
        guard case .object(let members) = self else { return nil }
        return members.last { $0.0 == name }?.1
    }

    /// The text; nil for any other value.
    package var string: String? {
        if case .string(let value) = self { value } else { nil }
    }

    /// The whole number; nil for any other value.
    package var integer: Int64? {
        if case .int(let value) = self { value } else { nil }
    }

    /// Whether it is null; `==` would write both texts.
    package var isNull: Bool { if case .null = self { true } else { false } }

    /// The truth value; nil for any other value.
    package var boolean: Bool? {
        if case .bool(let value) = self { value } else { nil }
    }

    /// The members of an object; nil for any other value.
    package var members: [(String, JSON)]? {
        if case .object(let members) = self { members } else { nil }
    }

    /// The items of an array; nil for any other value.
    package var items: [JSON]? {
        if case .array(let items) = self { items } else { nil }
    }
}

extension JSONScanner {
    /// Consumes a value, and builds it.
    package mutating func tree(_ numbers: JSON.Numbers) -> JSON {
        if levelsLeft == 0 { fail(.tooDeep) }
        let first = peek()
        switch first {
        case "{":
            guard enter("{") else { return .object([]) }
            var members: [(String, JSON)] = []
            repeat {
                let name = name()
                members.append((text(name), tree(numbers)))
            } while hasMore(before: "}")
            return .object(members)
        case "[":
            guard enter("[") else { return .array([]) }
            var items: [JSON] = []
            repeat { items.append(tree(numbers)) } while hasMore(before: "]")
            return .array(items)
        case "\"":
            let inside = string()
            return .string(text(inside))
        case "-", "0"..."9": return numbers == .exact ? exactNumber() : roundedNumber()
        default:
            value()
            return first == "n" ? .null : .bool(first == "t")
        }
    }

    /// The text of the string that was consumed last.
    package func text(_ range: Range<Int>) -> String {
        guard hadEscape else { return bytes.extracting(range).string }
        var text = ""
        bytes.extracting(range).unescape { plain, escaped in
            text += plain.string
            if let escaped { text.unicodeScalars.append(escaped) }
        }
        return text
    }

    private mutating func exactNumber() -> JSON {
        let range = value()
        let text = bytes.extracting(range).string
        guard text != "-0", let whole = Int64(text) else { return .decimal(text) }
        return .int(whole)
    }

    private mutating func roundedNumber() -> JSON {
        let start = position
        repeat {
            position = bytes.endOfDigits(from: position)
        } while takeHere("-") || takeHere(".") || takeHere("e") || takeHere("E") || takeHere("+")
        let text = bytes.extracting(start..<position).string
        if let number = Int64(text).map(JSON.int) ?? Double(text).map(JSON.double) { return number }
        fail()
        return .null
    }
}
