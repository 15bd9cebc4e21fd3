import Security

extension Setting {
    /// What values a setting takes beyond what its type says.
    package enum Allowed: Sendable {
        case anything
        case atLeast(Int64)
        case between(Int64, Int64)
        /// One number apart, or one of a range (`compression.gzip.level`).
        case either(Int64, or: ClosedRange<Int64>)
        case fraction(ClosedRange<Double>)
        case oneOf([String])
        case oneOfAnyCase([String])
        case listOf([String])
        case distinct
        case nonEmptyList
        case nonEmpty
        /// `partition:broker` pairs, or `*`.
        case replicas
        /// `address:count` pairs.
        case hostCounts
        /// A login module with its options, in JAAS format.
        case login
        /// What ``PartitionTerm`` reads.
        case partitionTerms
        /// A list of `COLUMN:LENGTH`.
        case columnLengths
        /// What ``ShareOffsetReset`` reads.
        case offsetReset
        /// What ``IndexedField`` reads.
        case indexedFields
    }

    /// Checks a value, and gives it as it is stored: without blanks around it.
    ///
    /// Errors call the setting `name`, which may begin with the name of a listener.
    ///
    /// - Throws: ``SettingError/badValue(_:value:allowed:)``, ``SettingError/tooLong(_:)`` or
    ///   ``SettingError/conflict(_:_:)``.
    @discardableResult
    package func check(_ value: String, of name: String? = nil) throws(SettingError) -> String {
        let name = name ?? self.name
        let text = trimmed(value)
        // The protocol has 16 bits for the length of a value that it shows.
        guard isSensitive || text.utf8.count <= Int(Int16.max) else { throw .tooLong(name) }
        guard accepts(text) else {
            throw .badValue(
                name, value: isSensitive ? "[hidden]" : text, allowed: allowedInWords)
        }
        if case .login = allowed {
            do throws(JaasError) {
                _ = try JaasEntry(text)
            } catch {
                throw .conflict([name], "\(name) is not in JAAS format: \(error.reason)")
            }
        }
        return text
    }

    /// The type and range in words, such as `an integer of at least 1`.
    package var allowedInWords: String {
        switch allowed {
        case .anything: kindInWords
        case .atLeast(let least): "\(kindInWords) of at least \(least)"
        case .between(let least, let most): "\(kindInWords) from \(least) to \(most)"
        case .either(let single, let range) where range.upperBound == .max:
            "\(single), or \(kindInWords) of at least \(range.lowerBound)"
        case .either(let single, let range):
            "\(single), or \(kindInWords) from \(range.lowerBound) to \(range.upperBound)"
        case .fraction(let range):
            "a number from \(range.lowerBound) to \(range.upperBound)"
        case .oneOf(let words), .oneOfAnyCase(let words):
            "one of \(words.joined(separator: ", "))"
        case .listOf(let words): "a list of \(words.joined(separator: ", "))"
        case .distinct: "a list without duplicates, separated by commas"
        case .nonEmptyList: "a list of at least one item without duplicates, separated by commas"
        case .nonEmpty: "text that is not empty"
        case .replicas: "a list of partition:broker, or *"
        case .hostCounts: "a list of address:count"
        case .login: "a login module with its options in JAAS format"
        case .offsetReset: "earliest, latest or by_duration:PnDTnHnMn.nS"
        case .indexedFields:
            "a list of key and up to \(IndexedField.maxFields) of key.FIELD, value.FIELD and headers.NAME"
        case .columnLengths: "a list of COLUMN:LENGTH, with lengths from 1 to 65535"
        case .partitionTerms:
            "none, or a list of up to \(PartitionTerm.maxTerms) of COLUMN, year(COLUMN), month(COLUMN), "
                + "day(COLUMN), hour(COLUMN), bucket(N, COLUMN) and truncate(N, COLUMN)"
        }
    }

    private var kindInWords: String {
        switch kind {
        case .boolean: "true or false"
        case .string, .class, .password, .unknown: "text in UTF-8 without control characters"
        case .int: isRanged ? "an integer" : "an integer of 32 bits"
        case .short: isRanged ? "an integer" : "an integer of 16 bits"
        case .long: "an integer"
        case .double: "a number"
        case .list: "a list in UTF-8, separated by commas"
        }
    }

    private var isRanged: Bool {
        if case .anything = allowed { false } else { true }
    }

    private func accepts(_ text: String) -> Bool {
        guard isSensitive || isReadable(text) else { return false }
        switch kind {
        case .boolean: return boolean(text) != nil
        case .int: return Int32(text) != nil && isInRange(Int64(text))
        case .short: return Int16(text) != nil && isInRange(Int64(text))
        case .long: return isInRange(Int64(text))
        case .double: return isInRange(Double(text))
        case .list: return isAllowedList(listItems(text))
        case .string, .class, .password, .unknown: return isAllowedText(text)
        }
    }

    private func isInRange(_ number: Int64?) -> Bool {
        guard let number else { return false }
        return switch allowed {
        case .atLeast(let least): number >= least
        case .between(let least, let most): least <= number && number <= most
        case .either(let single, let range): number == single || range.contains(number)
        default: true
        }
    }

    private func isInRange(_ number: Double?) -> Bool {
        guard let number, !number.isNaN else { return false }
        guard case .fraction(let range) = allowed else { return true }
        return range.contains(number)
    }

    private func isAllowedText(_ text: String) -> Bool {
        switch allowed {
        case .oneOf(let words): words.contains(text)
        case .oneOfAnyCase(let words): words.contains(text.lowercased())
        case .nonEmpty: !text.isEmpty
        case .partitionTerms: PartitionTerm.list(text) != nil
        case .offsetReset: ShareOffsetReset(text) != nil
        case .hostCounts: listItems(text).allSatisfy { hostCount($0) != nil }
        default: true
        }
    }

    private func isAllowedList(_ items: [String]) -> Bool {
        let isDistinct = Set(items).count == items.count && !items.contains("")
        return switch allowed {
        case .listOf(let words): isDistinct && items.allSatisfy(words.contains)
        case .distinct: isDistinct
        case .indexedFields: items.isEmpty || isDistinct && IndexedField.list(items) != nil
        case .columnLengths:
            isDistinct
                && items.map { $0.split(separator: ":") }.allSatisfy {
                    $0.count == 2 && UInt16($0[1]) ?? 0 > 0
                }
        case .nonEmptyList: isDistinct && !items.isEmpty
        case .replicas: items == ["*"] || items.allSatisfy(isReplica)
        default: true
        }
    }
}

/// Whether a text has none of the characters that come from a file in another encoding: the replacement
/// character, and control characters other than blanks.
private func isReadable(_ text: String) -> Bool {
    text.unicodeScalars.allSatisfy { scalar in
        switch scalar {
        case "\u{20}"..."\u{7E}", "\t", "\n", "\r", "\u{C}": true
        default: scalar > "\u{9F}" && scalar != "\u{FFFD}"
        }
    }
}

/// The two parts of `address:count`, the address without brackets; nil for other texts.
func hostCount(_ text: String) -> (host: String, count: Int)? {
    guard let colon = text.lastIndex(of: ":"),
        let count = Int(text[text.index(after: colon)...]), count >= 0
    else { return nil }
    let host = String(text[..<colon].filter { $0 != "[" && $0 != "]" })
    return host.isEmpty ? nil : (host, count)
}

/// Whether the text is `partition:broker`.
private func isReplica(_ text: String) -> Bool {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    return parts.count == 2 && parts.allSatisfy { UInt32($0) != nil }
}
