import Bytes
import Iceberg
import LogEngine
import ObjectStorage
import Parquet
import Syscalls

/// The way of one job's files from memory through a spool into a table's folder.
struct NewFiles {
    /// What the job holds.
    let memory: HeldMemory
    let lake: Lake
    private let prefix: String
    private let instant: Timestamp
    private let spool: Spool

    /// A job needs at most half of it, so that tables never take the last room from the logs.
    private static let leastFreeBytes: Int64 = 1 << 30

    /// - Throws: if the table lies in another store, or the data directory is nearly full.
    init(at location: String, instant: Timestamp, in lake: Lake) throws(LakeFault) {
        prefix = try lake.store.prefix(at: location)
        if let space = try? lake.work.disk.space(),
            space.available < min(Self.leastFreeBytes, space.total / 20)
        {
            throw .lasting("the disk of the data directory is nearly full")
        }
        self.lake = lake
        self.instant = instant
        memory = HeldMemory(in: lake.work.memory)
        spool = lake.work.newSpool()
    }

    /// How many bytes of rows the job may hold.
    var rowBytes: Int { lake.rowBytes }

    func newFile(_ fields: [Field]) -> FileWriter {
        FileWriter(fields: fields, spool, HeldMemory(in: lake.work.memory))
    }

    /// Completes a file, and stores it under a new name, which begins with `subfolder`.
    func upload(_ file: FileWriter, into subfolder: String = "") throws(LakeFault) -> (
        name: String, summary: FileSummary
    ) {
        let (summary, body) = try file.finish()
        let name = subfolder + DataFile.name(id: lake.work.newID(), instant: instant)
        try put(name, body)
        return (name, summary)
    }

    func put(_ name: String, _ body: any ObjectBody) throws(LakeFault) {
        do throws(ObjectStoreError) {
            try lake.store.objects.putAndCheck(prefix + name, body)
        } catch {
            throw LakeFault(error, at: prefix + name)
        }
    }
}
