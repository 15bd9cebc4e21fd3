import Configuration
import Encoding
import LogEngine
import Syscalls
import Testing

@testable import Server

struct DataDirectoryTests {
    /// Opens a directory that no other test has.
    private func open(_ path: String, _ variables: [String: String] = [:]) throws -> Bool {
        var sources = SettingSources(environment: variables)
        sources.flags = [.init("--data-dir", "log.dirs", path)]
        let startup = try Startup(sources)
        var directory: DataDirectory
        do throws(DirectoryFailure) {
            directory = try DataDirectory(path, startup)
        } catch {
            throw error.failure
        }
        #expect(directory.path == path)
        try directory.files.place()
        return directory.log.isNew
    }

    @Test func `a missing directory is created, unless data is required`() throws {
        let path = "/tmp/strom-directory-\(RandomBytes.integer())"
        defer { try? FileSystem.removeTree(path) }
        let required = ["STROM_REQUIRE_DATA": "true"]
        let failure = #expect(throws: Failure.self) { try open(path, required) }
        #expect(failure?.sentence.contains(path) == true)
        #expect(!FileSystem.exists(path))
        #expect(try open(path))
        #expect(try !open(path, required))
    }

    @Test(arguments: ["$HOME/kafka", "${DATA}", "data # of Kafka"])
    func `a name that a shell would change is refused, unless there is such a directory`(
        name: String
    ) throws {
        let parent = "/tmp/strom-directory-\(RandomBytes.integer())"
        defer { try? FileSystem.removeTree(parent) }
        let path = "\(parent)/\(name)"
        let failure = #expect(throws: Failure.self) { try open(path) }
        #expect(failure?.sentence.contains("has no meaning in its name") == true)
        #expect(!FileSystem.exists(parent))
        try FileSystem.makeDirectories(path)
        #expect(try open(path))
    }

    @Test func `quotes become part of no new cluster id, and stay part of an old one`() throws {
        let path = "/tmp/strom-directory-\(RandomBytes.integer())"
        defer { try? FileSystem.removeTree(path) }
        let failure = #expect(throws: Failure.self) { try open(path, ["CLUSTER_ID": "'mine'"]) }
        #expect(failure?.sentence == "CLUSTER_ID: the cluster id 'mine' has quotes")
        #expect(try open(path, ["CLUSTER_ID": "mine"]))
        let file = "\(path)/\(MetaProperties.fileName)"
        let text = String(decoding: try FileSystem.contents(of: file), as: UTF8.self)
        try FileSystem.replace(file, with: Array(text.replacing("=mine", with: "='mine'").utf8))
        #expect(try !open(path, ["CLUSTER_ID": "'mine'"]))
    }
}
