import Configuration
import Glibc
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import LogFixtures

@Suite struct PosixDiskTests {
    private func withDisk(_ body: (PosixDisk) throws -> Void) throws {
        let root = "/tmp/strom-disk-\(RandomBytes.integer())"
        try FileSystem.makeDirectory(root)
        defer { try? FileSystem.removeTree(root) }
        try body(PosixDisk(root: root))
    }

    @Test func `a file that bypasses the cache takes a write that fills no block`() throws {
        try withDisk { disk in
            let file = try disk.open("f", .create)
            file.bypassCache(true)
            try file.write([1, 2, 3], at: 1)
            #expect(try disk.open("f", .read).bytes() == [0, 1, 2, 3])
        }
    }

    @Test func `files are made, read, cut, renamed and removed under the root`() throws {
        try withDisk { disk in
            try disk.makeDirectory("a")
            try disk.makeDirectory("a")
            #expect(throws: Errno.noSuchFile) { try disk.open("a/f", .read) }
            let file = try disk.open("a/f", .create)
            try file.write([1, 2, 3, 4, 5], at: 2)
            #expect(try file.bytes() == [0, 0, 1, 2, 3, 4, 5])
            #expect(try file.bytes(in: 5..<99) == [4, 5])
            try file.truncate(to: 3)
            try file.reserve(1 << 16, at: 3)
            #expect(try file.size() == 3)
            try file.startWriteBack()
            try file.sync()
            try disk.rename("a/f", to: "a/g")
            try disk.syncDirectory("a")
            try disk.syncDirectory("")
            #expect(try disk.list("a").map(\.name) == ["g"])
            try disk.remove("a/g")
            try disk.remove("a/g")
            #expect(try file.bytes() == [0, 0, 1])
            #expect(file.descriptor != nil)
            #expect(try disk.list("") == [DirectoryEntry(name: "a", isDirectory: true)])
            try disk.removeTree("a")
            #expect(try disk.list("") == [])
            let space = try disk.space()
            #expect(space.total > 0)
            #expect(space.available > 0)
        }
    }

    /// Files that hold all descriptors are dirty until it is.
    @Test func `a directory is synced though no descriptor is free`() async {
        await #expect(processExitsWith: .success) {
            let root = "/tmp/strom-disk-\(RandomBytes.integer())"
            try FileSystem.makeDirectory(root)
            defer { try? FileSystem.removeTree(root) }
            let disk = PosixDisk(root: root)
            try disk.syncDirectory("")
            var limit = rlimit(rlim_cur: 100, rlim_max: 100)
            guard unsafe setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else {
                exit(1)
            }
            var files: [any DiskFile] = []
            while let file = try? disk.open("f", .create) { files.append(file) }
            for _ in 0..<3 { try disk.syncDirectory("") }
            files.removeAll()
        }
    }

    @Test func `a log on it is there again after it was closed`() throws {
        try withDisk { disk in
            let test = try TestLog()
            test.log = try PartitionLog(
                opening: "orders-0", on: disk, configuration: test.configuration, now: test.now)
            for _ in 0..<50 { try test.append(2) }
            let work = try #require(test.log.takeSyncWork())
            try work.run(on: disk)
            #expect(test.log.synced(work))
            try test.log.close()
            test.log = try PartitionLog(
                opening: "orders-0", on: disk, configuration: test.configuration,
                recovery: RecoveryPlan(isClean: true, recoveryPoint: Offset(rawValue: 100)),
                now: test.now)
            #expect(try test.batches().count == 50)
            #expect(try test.log.brokenInvariants() == [])
        }
    }
}
