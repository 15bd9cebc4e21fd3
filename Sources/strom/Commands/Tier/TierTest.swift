import Administration
internal import ArgumentParser
import Commands
import ObjectStorage
import Syscalls

/// `strom tier test`: checks an object store before a broker depends on it.
///
/// The command writes, reads, lists and deletes objects under a random prefix, so that a wrong endpoint or a missing
/// permission shows before any segment is uploaded. It tries to delete its objects even if a step fails.
struct TierTest: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test",
        abstract: "Test whether an object store can be used for tiered storage.",
        discussion: """
            The command writes a few objects, reads, lists and deletes them, and says how
            fast that was. It uses the same settings and variables as a broker.

            EXAMPLES
              strom tier test s3://my-bucket/strom
              strom tier test s3://b --override strom.tier.endpoint=http://localhost:9000
              strom tier test --config /etc/strom/server.properties
            """)

    @Argument(
        help: ArgumentHelp(
            "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or file:///FOLDER. (default: strom.tier)",
            valueName: "url"))
    var url: String?

    @OptionGroup var options: StoreOptions

    @Option(help: ArgumentHelp("The size of the larger object.", valueName: "MiB"))
    var size = 32

    func validate() throws {
        guard 1...10_000 ~= size else { throw ValidationError("--size must be from 1 to 10000.") }
    }

    func run() throws {
        let store = try options.open(url, named: "<url>", mayCreate: true)
        let folder = "strom-test/\(RandomBytes.integer())"
        let keys = ["\(folder)/large", "\(folder)/small"]
        let body = Pattern(count: size << 20)
        // Cleans up after a failed step.
        defer { try? store.delete(keys) }
        try step("write a small object") { () throws(ObjectStoreError) in
            try store.put(keys[1], Array("strom".utf8))
        }
        try step("write \(size) MiB", moving: body.count) { () throws(ObjectStoreError) in
            try store.put(keys[0], body)
        }
        try step("read \(size) MiB", moving: body.count) { () throws(ObjectStoreError) in
            try check(body, in: store, keys[0])
        }
        try step("list objects") { () throws(ObjectStoreError) in
            let found = try store.list(folder + "/", after: nil).map(\.key)
            guard found.sorted() == keys else {
                throw .damaged("the list does not have the new objects")
            }
            guard try store.size(of: keys[0]) == body.count else {
                throw .damaged("the object has another size than was written")
            }
        }
        // Diskless topics rely on this: a cache must not repeat an earlier answer.
        try step("see new objects") { () throws(ObjectStoreError) in
            let key: String = "\(folder)/new"
            defer { try? store.delete([key]) }
            _ = try store.has(key)
            try store.put(key, Array("strom".utf8))
            guard try store.has(key), try store.list(folder + "/", after: nil).count == 3 else {
                throw .damaged(
                    "a new object is not visible at once, so the store is unfit for diskless topics"
                )
            }
        }
        try step("list in order") { () throws(ObjectStoreError) in
            // Twelve keys are in order by chance once in 479 million times.
            let more: [String] = [7, 2, 9, 0, 5, 3, 8, 1, 6, 4].map { "\(folder)/order-\($0)" }
            defer { try? store.delete(more) }
            for key in more { try store.put(key, Array("strom".utf8)) }
            guard try store.list(folder + "/", after: nil).map(\.key) == (keys + more).sorted(),
                try store.list(folder + "/", after: more[4]).count == 5,
                !store.traffic.hasUnsortedLists
            else { throw .damaged("the store does not list its keys in order") }
        }
        try step("delete objects") { () throws(ObjectStoreError) in
            try store.delete(keys)
            do throws(ObjectStoreError) {
                _ = try store.read(keys[1], in: 0..<1)
            } catch .notFound {
                return
            }
            throw .damaged("an object can still be read after its deletion")
        }
        do throws(ObjectStoreError) {
            try store.deleteUploads(under: folder + "/", before: Timestamp(rawValue: 0))
        } catch {
            Notice.print(
                "cannot list unfinished uploads: \(error.reason). Those of a crash will stay and "
                    + "cost money; grant s3:ListBucketMultipartUploads.")
        }
    }

    /// Reads the object back with range requests, as a broker does, and compares the bytes.
    private func check(
        _ body: Pattern, in store: any ObjectStore, _ key: String
    ) throws(ObjectStoreError) {
        let piece = 4 << 20
        for start in stride(from: 0, to: body.count, by: piece) {
            let range = start..<min(start + piece, body.count)
            guard try store.read(key, in: range) == body.bytes(in: range) else {
                throw .damaged("the object has other bytes than were written")
            }
        }
    }

    /// Runs a step, and prints how long it took.
    private func step(
        _ name: String, moving count: Int = 0, _ body: () throws(ObjectStoreError) -> Void
    ) throws {
        let begun = Instant.now()
        do throws(ObjectStoreError) {
            try body()
        } catch {
            throw Failure(to: name, error)
        }
        let time = max(1, Instant.now().milliseconds(since: begun))
        let rate = count == 0 ? "" : ", \(ByteCount.text(Int64(count) * 1000 / time))/s"
        let column = name + String(repeating: " ", count: max(0, 22 - name.count))
        try Output.print(["\(column)\(time) ms\(rate)"])
    }

    /// Test data that is generated on demand, so that the whole object is never in memory.
    ///
    /// Each 4 KiB page begins with its own offset, which exposes a store that returns the wrong range. Requested ranges
    /// must be aligned to pages.
    private struct Pattern: ObjectBody {
        let count: Int

        func bytes(in range: Range<Int>) -> [UInt8] {
            var bytes = [UInt8](repeating: 0x53, count: range.count)
            for page in stride(from: range.lowerBound, to: range.upperBound, by: 4096) {
                for place in 0..<8 {
                    bytes[page - range.lowerBound + place] = UInt8(
                        truncatingIfNeeded: page >> (8 * place))
                }
            }
            return bytes
        }
    }
}
