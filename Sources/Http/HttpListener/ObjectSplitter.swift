/// Collects a sequence of JSON objects that arrives in pieces, and knows how much of it is whole.
///
/// It only counts brackets outside of strings, so it reads each byte once and does not validate.
struct ObjectSplitter {
    private var bytes: [UInt8] = []
    /// The bytes up to the end of the last whole object.
    private var wholeCount: Int = 0
    private var depth: Int = 0
    private var isInString: Bool = false
    private var isEscaped: Bool = false

    var byteCount: Int { bytes.count }

    mutating func add(_ piece: [UInt8]) {
        // White space between objects keeps a connection open, and must not pile up.
        for byte in piece where byte > 0x20 || bytes.count > wholeCount {
            bytes.append(byte)
            switch Unicode.Scalar(byte) {
            case _ where isEscaped: isEscaped = false
            case "\"": isInString.toggle()
            case _ where isInString: isEscaped = byte == UInt8(ascii: "\\")
            case "{", "[": depth += 1
            case "}", "]":
                depth = max(0, depth - 1)
                if depth == 0 { wholeCount = bytes.count }
            default: break
            }
        }
    }

    /// Removes the whole objects, and `withRest` what follows them too.
    mutating func take(withRest: Bool) -> [UInt8] {
        let taken = withRest ? bytes : Array(bytes[..<wholeCount])
        if !taken.isEmpty { bytes = Array(bytes[taken.count...]) }
        wholeCount = 0
        return taken
    }
}
