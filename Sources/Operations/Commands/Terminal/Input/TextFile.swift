package import Configuration
import Encoding
package import Syscalls

/// A text file that is read whole, in UTF-8 or in UTF-16 with a byte-order mark.
package enum TextFile {
    /// The text as UTF-8, with LF between its lines and none behind the last one.
    ///
    /// With `isJSON`, it returns only the front of a large file that begins like no object or array.
    package static func bytes(of path: FilePath, within limit: InputLimit, isJSON: Bool = false)
        throws(Failure) -> [UInt8]
    {
        let file: FileDescriptor = try path.open()
        var isWhole: Bool = true
        var bytes: [UInt8]
        do {
            bytes = try limit.contents(of: file, decoder: TextDecoder()) { front in
                guard isJSON, front.count > 1 << 20 else { return true }
                isWhole = front.prefix(4096).first { $0 > 0x20 }.map("{[".utf8.contains) ?? true
                return isWhole
            }
        } catch {
            throw Failure("cannot read \(path.name): \(error)")
        }
        guard isWhole else { return bytes }
        if unsafe !bytes.span.bytes.isUTF8 {
            try forEachLine(in: bytes) { number, line throws(Failure) in
                guard !line.isUTF8 else { return }
                throw Failure(
                    "\(path.text): line \(number) is not valid UTF-8",
                    advice: "Save the file as UTF-8.")
            }
        }
        var count: Int = 0
        for index in bytes.indices
        where bytes[index] != 0x0d || index == bytes.count - 1 || bytes[index + 1] != 0x0a {
            bytes[count] = bytes[index]
            count += 1
        }
        bytes.removeLast(bytes.count - count)
        if bytes.last == 0x0a { bytes.removeLast() }
        return bytes
    }

    /// The same as a string.
    package static func text(of path: FilePath, within limit: InputLimit) throws(Failure) -> String
    {
        String(decoding: try bytes(of: path, within: limit), as: UTF8.self)
    }

    /// Calls `body` with each line of such bytes, and with its number from 1.
    package static func forEachLine(
        in bytes: [UInt8], _ body: (Int, RawSpan) throws(Failure) -> Void
    ) throws(Failure) {
        let text: RawSpan = unsafe bytes.span.bytes
        var (start, number): (Int, Int) = (0, 1)
        while start < text.byteCount {
            let end: Int = text.index(of: "\n", from: start)
            try body(number, text.extracting(start..<end))
            (start, number) = (end + 1, number + 1)
        }
    }
}
