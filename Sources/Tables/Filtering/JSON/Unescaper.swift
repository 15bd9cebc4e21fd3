import Bytes
import Encoding

/// Reads the escapes of JSON, into memory that it keeps for the next text.
final class Unescaper {
    private var buffer: ByteBuffer = ByteBuffer()

    /// Calls `body` with the text after replacing its escapes.
    func test(_ text: RawSpan, _ body: (RawSpan) -> Bool) -> Bool {
        guard text.contains("\\") else { return body(text) }
        return Self.test(text, in: &buffer, body)
    }

    private static func test(
        _ text: RawSpan, in buffer: inout ByteBuffer, _ body: (RawSpan) -> Bool
    ) -> Bool {
        buffer.assign(unescaping: text)
        return body(buffer.bytes)
    }
}
