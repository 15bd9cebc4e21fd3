/// The body of a record is its value and its headers, as a record of Kafka's format with no key and deltas of zero.
extension Record {
    /// An upper bound on the size of the body in bytes.
    package var bodyLimit: Int { 19 + (value?.byteCount ?? 0) + headerBytes.byteCount }

    /// Appends the body.
    package func appendBody(to bytes: inout [UInt8]) {
        let valueCount = value?.byteCount ?? -1
        let sizes = Self.size(of: valueCount) + Self.size(of: headerCount)
        Self.append(4 + sizes + max(valueCount, 0) + headerBytes.byteCount, to: &bytes)
        for _ in 0..<3 { bytes.append(0) }
        Self.append(-1, to: &bytes)
        Self.append(valueCount, to: &bytes)
        if let value { unsafe value.withUnsafeBytes { unsafe bytes.append(contentsOf: $0) } }
        Self.append(headerCount, to: &bytes)
        unsafe headerBytes.withUnsafeBytes { unsafe bytes.append(contentsOf: $0) }
    }

    /// Calls `look` with the record made of a key and a body; returns false if the body is malformed.
    package static func show(
        key: [UInt8]?, body: [UInt8], to look: (borrowing Record) throws -> Void
    ) rethrows -> Bool {
        var cursor = RecordCursor(unsafe body.span.bytes)
        guard let layout = cursor.next() else { return false }
        let bare = cursor.record(layout)
        guard let key else {
            try look(bare)
            return true
        }
        try look(
            Record(
                timestampDelta: 0, offsetDelta: 0, key: unsafe key.span.bytes, value: bare.value,
                headerCount: bare.headerCount, headerBytes: bare.headerBytes))
        return true
    }

    private static func size(of number: Int) -> Int {
        number < 0 ? 1 : (64 - number.leadingZeroBitCount) / 7 + 1
    }

    private static func append(_ number: Int, to bytes: inout [UInt8]) {
        var folded = number << 1 ^ number >> 63
        while folded >= 0x80 {
            bytes.append(UInt8(folded & 0x7f | 0x80))
            folded >>= 7
        }
        bytes.append(UInt8(folded))
    }
}
