package import Configuration
import Encoding
package import Syscalls

/// A text file that is read whole, in UTF-8 or in UTF-16 with a byte-order mark.
package enum TextFile {
    /// So much of a file shows its kind; it has room for the largest schema.
    private static let frontBytes: Int = 12 << 20

    /// The text as UTF-8, with LF between its lines and none behind the last one.
    ///
    /// It reads only the front of a file of more than ``frontBytes`` if `checkFront` throws for that.
    package static func bytes(
        of path: FilePath, within limit: InputLimit,
        checkFront: ([UInt8]) throws(Failure) -> Void = { _ in }
    ) throws(Failure) -> [UInt8] {
        let file: FileDescriptor = try path.open()
        var isChecked: Bool = false
        var refusal: Failure?
        var bytes: [UInt8]
        do {
            bytes = try limit.contents(of: file, decoder: TextDecoder()) { front in
                guard front.count > frontBytes, !exchange(&isChecked, with: true) else {
                    return true
                }
                do throws(Failure) { try checkFront(front) } catch { refusal = error }
                return refusal == nil
            }
        } catch {
            throw Failure("cannot read \(path.name): \(error)")
        }
        if let refusal { throw refusal }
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
