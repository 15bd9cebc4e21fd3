import Syscalls
import TableWriting

/// The part of a file's text that is being read; it holds about one row at a time.
struct FileText {
    private(set) var bytes: [UInt8] = []
    /// Where the next row begins, in `bytes` and in the file.
    var position: Int = 0
    var line: Int = 1
    private(set) var isAtEnd: Bool = false
    private var read: () throws -> [UInt8]?

    /// A row can have this size, which also bounds how far a quotation mark that is never closed is followed.
    static let maxRowBytes: Int = 4 << 20

    /// Reads the first pieces, enough to tell the format.
    init(_ read: @escaping () throws -> [UInt8]?) throws {
        self.read = read
        while bytes.count < 64 << 10, !isAtEnd { try fill() }
        if bytes.starts(with: [0xef, 0xbb, 0xbf]) { position = 3 }
    }

    /// Reads on, because the row at ``position`` is not complete.
    mutating func fill() throws {
        guard bytes.count - position <= Self.maxRowBytes else {
            throw Failure(
                "line \(line): the row has more than \(Self.maxRowBytes >> 20) MiB",
                advice: CSV.unclosedAdvice)
        }
        bytes.removeFirst(exchange(&position, with: 0))
        if let piece = try read() { bytes += piece } else { isAtEnd = true }
    }

    /// Returns a text that has only what is read so far, for trying a way to read it.
    func buffered() -> FileText {
        var copy: FileText = self
        copy.read = { throw Failure("the sample has ended") }
        return copy
    }

    /// Throws if the file begins like one that is no text.
    func requireText() throws(Failure) {
        let kinds: [(front: [UInt8], name: String, advice: String)] = [
            (
                Array("PAR1".utf8), "Parquet",
                #"Python loads it: strom.write(URL, TOPIC, "FILE.parquet")."#
            ),
            ([0x50, 0x4b, 3, 4], "a spreadsheet or a ZIP archive", "Save its table as CSV."),
            ([0xd0, 0xcf, 0x11, 0xe0], "a spreadsheet", "Save its table as CSV."),
            (
                Array("```".utf8), "inside a Markdown fence",
                "Remove its first and its last line, which begin with ```."
            ),
        ]
        let front: ArraySlice<UInt8> = bytes[position...].drop { $0 == 0x0a || $0 == 0x0d }
        if let kind = kinds.first(where: { front.starts(with: $0.front) }) {
            throw Failure("the file is \(kind.name)", advice: kind.advice)
        }
        guard bytes.prefix(1024).contains(0) else { return }
        throw Failure(
            "the file has zero bytes, so it is no text",
            advice: "Save it as UTF-8, or as UTF-16 with a byte-order mark. Only gzip is unpacked.")
    }

    /// Whether a line begins like a comment.
    static func isComment(_ line: some Sequence<UInt8>) -> Bool {
        line.starts(with: "#".utf8) || line.starts(with: "//".utf8)
    }

    static func tooWide(at line: Int) -> Failure {
        Failure("line \(line): a table can have \(DeclaredColumn.maxLeaves) columns")
    }

    /// Avro allows no longer name; it is more likely a file without line ends, or of another kind.
    static func checkLength(ofName name: String, at line: Int) throws(Failure) {
        let maxBytes: Int = 1000
        guard name.utf8.count > maxBytes else { return }
        throw Failure("line \(line): the name of a column can have \(maxBytes) bytes")
    }

    static func notUTF8(at line: Int) -> Failure {
        Failure(
            "line \(line): the text is not UTF-8",
            advice:
                "If Excel has saved it in Western Europe or the Americas, use --encoding windows-1252. Otherwise name its encoding, or save it as UTF-8."
        )
    }
}
