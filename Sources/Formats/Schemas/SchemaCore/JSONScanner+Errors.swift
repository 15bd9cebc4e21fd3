package import Encoding

extension JSONScanner {
    /// Throws if the record's text was not JSON so far.
    package func check() throws(DataError) {
        guard let (flaw, position) = failure else { return }
        switch flaw {
        case .syntax: throw DataError("the text is not JSON at byte \(position)")
        case .notUTF8: throw DataError("the text is not UTF-8")
        case .halfSurrogate: throw DataError("a string has half of a surrogate pair")
        case .tooDeep: throw DataError("the value nests deeper than \(Self.maxRecordDepth) levels")
        }
    }
}
