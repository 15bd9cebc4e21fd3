package import Bytes

/// What stands before the body of every request.
package struct RequestHeader: Hashable, Sendable {
    /// The API of the request.
    package let apiKey: ApiKey

    /// The version in which it is asked, and in which the answer is expected.
    package let apiVersion: Int16

    /// The client's number for the request; the answer carries it back.
    package let correlationID: Int32

    /// What the client calls itself.
    package let clientID: String?

    /// A header of these fields.
    package init(apiKey: ApiKey, apiVersion: Int16, correlationID: Int32, clientID: String?) {
        self.apiKey = apiKey
        self.apiVersion = apiVersion
        self.correlationID = correlationID
        self.clientID = clientID
    }

    /// Reads the header from the front of a frame.
    ///
    /// - Parameters:
    ///   - reader: is at the start of the frame, and is left at the start of the body.
    ///   - firstFlexibleVersion: the first version of an API whose header ends in a section of
    ///     tagged fields; `Int16.max` where none does, or where the API is not known.
    /// - Throws: if the frame ends before the header does.
    package init(
        from reader: inout ByteReader, firstFlexibleVersion: (ApiKey) -> Int16
    ) throws(MalformedMessage) {
        apiKey = ApiKey(rawValue: reader.read())
        apiVersion = reader.read()
        correlationID = reader.read()
        clientID = Self.readClientID(from: &reader)
        if apiVersion >= firstFlexibleVersion(apiKey) {
            reader.skipHeaderTags()
        }
        guard !reader.failed else { throw MalformedMessage() }
    }

    /// Reads the client id, which has a two-byte length even in flexible versions.
    private static func readClientID(from reader: inout ByteReader) -> String? {
        let byteCount = reader.read(Int16.self)
        guard byteCount >= 0 else { return nil }
        let text = reader.readBytes(Int(byteCount))
        return unsafe text.withUnsafeBytes { unsafe String(decoding: $0, as: UTF8.self) }
    }

}

extension ByteReader {
    /// Skips the tagged fields of a request's or a response's header, because Strom uses none of them.
    package mutating func skipHeaderTags() {
        var count: UInt32 = readUnsignedVarint()
        while count > 0, !failed {
            _ = readUnsignedVarint()
            skip(Int(readUnsignedVarint()))
            count -= 1
        }
    }
}
