import Encoding

extension ByteBuffer {
    /// Replaces the content with the text that the inside of a JSON string stands for.
    package mutating func assign(unescaping text: RawSpan) {
        removeAll()
        append(unescaping: text)
    }

    /// Appends the text that the inside of a JSON string stands for.
    package mutating func append(unescaping text: RawSpan) {
        reserve(text.byteCount)
        text.unescape { plain, escaped in
            append(plain)
            if let escaped { UTF8.encode(escaped) { append($0) } }
        }
    }
}
