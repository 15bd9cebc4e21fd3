import Glibc

/// Turns text that comes in pieces into UTF-8, with iconv(3).
///
/// A byte-order mark decides the encoding, and is dropped. UTF-8 is passed on unchecked, so it may be any bytes.
@safe package final class TextDecoder {
    /// Why a text cannot be decoded.
    package struct Problem: Error, CustomStringConvertible {
        package let description: String
    }

    private var encoding: String
    private var converter: iconv_t?
    /// What may yet become a mark or a character.
    private var rest: [UInt8] = []
    private var isAtStart: Bool = true
    private var line: Int = 1

    /// The name of the encoding that needs no conversion.
    package static let utf8: String = "UTF-8"

    private static let marks: [(bytes: [UInt8], encoding: String)] = [
        ([0xef, 0xbb, 0xbf], utf8), ([0xff, 0xfe, 0, 0], "UTF-32LE"), ([0xff, 0xfe], "UTF-16LE"),
        ([0xfe, 0xff], "UTF-16BE"),
    ]

    /// Takes the encoding of a text without a mark, as `iconv --list` names it.
    package init(encoding: String = utf8) {
        self.encoding = encoding
    }

    deinit { if let converter = unsafe converter { unsafe iconv_close(converter) } }

    /// Whether ``decode(_:isAtEnd:)`` would return all further pieces as they are.
    package var isPassing: Bool { !isAtStart && encoding == Self.utf8 }

    /// Returns the whole characters of the piece, and keeps an incomplete one for the next call.
    package func decode(_ piece: [UInt8], isAtEnd: Bool) throws(Problem) -> [UInt8] {
        guard !isPassing else { return piece }
        rest += piece
        if isAtStart {
            guard isAtEnd || !Self.marks.contains(where: { $0.bytes.starts(with: rest) }) else {
                return []
            }
            isAtStart = false
            if let mark = Self.marks.first(where: { rest.starts(with: $0.bytes) }) {
                encoding = mark.encoding
                rest.removeFirst(mark.bytes.count)
            }
        }
        guard !isPassing else { return exchange(&rest, with: []) }
        var text: [UInt8] = []
        var code: CInt = rest.isEmpty ? 0 : E2BIG
        while code == E2BIG { code = try convert(into: &text) }
        line += text.count { $0 == UInt8(ascii: "\n") }
        guard code == 0 || code == EINVAL && !isAtEnd else {
            throw Problem(description: "line \(line) is not valid \(encoding)")
        }
        // Some encodings hold a letter back, because an accent may follow it.
        if isAtEnd { _ = try convert(into: &text) }
        return text
    }

    /// Moves characters from ``rest`` to the text, or flushes if there are none; returns 0 or the errno of iconv.
    private func convert(into text: inout [UInt8]) throws(Problem) -> CInt {
        let converter: iconv_t = unsafe try open()
        var room: [CChar] = [CChar](repeating: 0, count: 2 * rest.count + 64)
        var (inputLeft, roomLeft) = (rest.count, room.count)
        let code: CInt = unsafe rest.withUnsafeMutableBytes { input in
            unsafe room.withUnsafeMutableBufferPointer { room in
                var from =
                    unsafe input.isEmpty
                    ? nil : input.assumingMemoryBound(to: CChar.self).baseAddress
                var to = room.baseAddress
                return unsafe iconv(converter, &from, &inputLeft, &to, &roomLeft) == -1 ? errno : 0
            }
        }
        rest.removeFirst(rest.count - inputLeft)
        unsafe room.withUnsafeBytes { unsafe text += $0.dropLast(roomLeft) }
        return code
    }

    private func open() throws(Problem) -> iconv_t {
        if let converter = unsafe converter { return unsafe converter }
        guard let opened = unsafe iconv_open(Self.utf8, encoding), Int(bitPattern: opened) != -1
        else {
            throw Problem(
                description:
                    "this system cannot decode \(encoding); `iconv --list` shows the encodings that it has"
            )
        }
        unsafe converter = opened
        return unsafe opened
    }
}
