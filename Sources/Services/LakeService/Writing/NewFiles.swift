import Iceberg
import LogEngine
import ObjectStorage
import Parquet
import Spooling
import Syscalls

/// Creates the files of one job, and moves them from memory through a spool into a table's folder.
struct NewFiles {
    /// The job's entry in the memory ledger.
    let memory: HeldMemory
    let lake: Lake
    let folder: TableFolder
    private let instant: Timestamp
    let spool: Spool

    /// A job needs this much free disk and uses at most half of it, so tables never take the last room from the logs.
    private static let minFreeBytes: Int64 = 1 << 30

    /// - Throws: if the table lies in another store, or the data directory is nearly full.
    init(at location: String, instant: Timestamp, in lake: Lake) throws(LakeError) {
        folder = TableFolder(lake.objects, prefix: try lake.store.prefix(at: location))
        if let space = try? lake.context.disk.space(),
            space.available < min(Self.minFreeBytes, space.total / 20)
        {
            throw .permanent("the disk of the data directory is nearly full")
        }
        self.lake = lake
        self.instant = instant
        memory = HeldMemory(in: lake.context.memory)
        spool = lake.context.newSpool()
    }

    /// How many bytes of rows the job may hold.
    var rowBytes: Int { lake.rowBytes }

    func newFile(_ fields: [Field]) -> FileWriter {
        FileWriter(fields: fields, spool, HeldMemory(in: lake.context.memory))
    }

    /// Completes a file, and stores it under a new name, which begins with `subfolder`.
    func upload(_ file: FileWriter, into subfolder: String = "") throws(LakeError) -> (
        name: String, summary: FileSummary
    ) {
        let (summary, body) = try file.finish()
        let name = subfolder + DataFile.name(id: lake.context.newID(), instant: instant)
        try put(name, body)
        return (name, summary)
    }

    func put(_ name: String, _ body: any ObjectBody) throws(LakeError) {
        let key = folder.key(ofNew: name)
        do throws(ObjectStoreError) {
            try lake.objects.putAndCheck(key, body)
        } catch {
            throw LakeError(error, at: key)
        }
    }
}
