import Encoding

/// The words that files have for null, for booleans, and for what is no finite number.
extension RawSpan {
    /// Whether a cell of CSV stands for null in a column that is no string.
    var spellsNull: Bool {
        byteCount == 0
            || byteCount <= 4 && self[at: 0] &- 0x30 >= 10
                && (matches("NULL") || matches("null") || matches("NA") || matches("N/A")
                    || matches("n/a") || matches("#N/A") || matches("None") || matches("\\N")
                    || matches("NaT") || matches("<NA>"))
    }

    /// pandas and NumPy write NaN for a missing value of any type, so it is null in a column that cannot hold it.
    var spellsNaN: Bool { matches("NaN") || matches("nan") }

    /// The spelling of POST /rows for an infinity or NaN; nil for any other cell.
    var spelledNotFinite: String? {
        guard !spellsNaN else { return "NaN" }
        let word: RawSpan = extracting(droppingFirst: has("-", at: 0) ? 1 : 0)
        guard word.matches("Infinity") || word.matches("inf") || word.matches("Inf") else {
            return nil
        }
        return has("-", at: 0) ? "-Infinity" : "Infinity"
    }

    var spelledBoolean: Bool? {
        matches("true", inAnyCase: true) ? true : matches("false", inAnyCase: true) ? false : nil
    }

    /// The other words that a column of booleans takes.
    var spelledAnswer: Bool? {
        if matches("1") || matches("yes", inAnyCase: true) || matches("t", inAnyCase: true) {
            return true
        }
        return matches("0") || matches("no", inAnyCase: true) || matches("f", inAnyCase: true)
            ? false : nil
    }

    /// With `inAnyCase`, the word has only small letters.
    @inline(always) private func matches(_ word: StaticString, inAnyCase: Bool = false) -> Bool {
        guard byteCount == word.utf8CodeUnitCount else { return false }
        for index in 0..<byteCount
        where unsafe self[at: index] | (inAnyCase ? 0x20 : 0) != word.utf8Start[index] {
            return false
        }
        return true
    }
}

extension String {
    /// Shows its UTF-8.
    package func withBytes<Value>(_ body: (RawSpan) -> Value) -> Value {
        var text: String = self
        return text.withUTF8 { body(unsafe UnsafeRawBufferPointer($0).bytes) }
    }
}
