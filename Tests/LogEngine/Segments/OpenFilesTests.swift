import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

@Suite struct OpenFilesTests {
    /// Logs of one record each, on files of their own.
    private func logs(_ count: Int, in files: OpenFiles) throws -> [TestLog] {
        try (0..<count).map { index in
            let test = try TestLog()
            test.log = try PartitionLog(
                opening: "orders-\(index)", in: files, configuration: test.configuration,
                now: test.now)
            try test.append()
            return test
        }
    }

    @Test func `dirty files stay open beyond the limit, and go when they are synced`() throws {
        let disk = SimulatedDisk(seed: 1)
        let files = OpenFiles(on: disk, limit: 4)
        let dirty = try logs(200, in: files)
        #expect(files.count == 200)
        for test in dirty { try sync(test, on: disk) }
        let more = try logs(20, in: files)
        #expect(files.count < 100)
        #expect(more.allSatisfy { $0.log.isDirty })
    }

    @Test func `a file that somebody else holds is not opened a second time`() throws {
        let disk = SimulatedDisk(seed: 1)
        let files = OpenFiles(on: disk, limit: 2)
        let all = (0..<8).map { SegmentFile("file-\($0)", in: files) }
        let held = try all[0].opened(.create)
        for file in all[1...] { _ = try file.opened(.create) }
        #expect(files.count < 4)
        #expect(try all[0].opened() === held)
    }

    @Test func `without a free descriptor files that are not dirty give up theirs`() throws {
        let disk = SimulatedDisk(seed: 1)
        let files = OpenFiles(on: disk)
        let others = try logs(10, in: files)
        let new = try TestLog()
        new.log = try PartitionLog(
            opening: "new-0", in: files, configuration: new.configuration, now: new.now)
        let shortage = Refusal(of: [.create], with: .tooManyOpenFiles, count: 1)
        disk.refuse(shortage)
        #expect(throws: LogError.disk(.tooManyOpenFiles)) { try new.append() }
        for test in others { try sync(test, on: disk) }
        disk.refuse(shortage)
        try new.append()
        #expect(files.count < others.count)
    }

    private func sync(_ test: TestLog, on disk: SimulatedDisk) throws {
        let work = try #require(test.log.takeSyncWork())
        try work.run(on: disk)
        #expect(test.log.synced(work))
    }

    @Test func `a log that is closed leaves the others where they are`() throws {
        let files = OpenFiles(on: SimulatedDisk(seed: 1))
        let open = try logs(10, in: files)
        for index in [0, 9, 4, 5, 1] {
            try open[index].log.close()
        }
        #expect(files.count == 5)
        for index in [2, 3, 6, 7, 8] { try open[index].log.close() }
        #expect(files.count == 0)
    }
}
