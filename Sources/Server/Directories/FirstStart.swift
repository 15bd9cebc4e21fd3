import Configuration
import Encoding
import LogEngine
import Security
package import Syscalls

/// What `strom storage format` leaves in a data directory for the first start.
package struct FirstStart {
    let clusterID: String?
    /// The initial SCRAM users, in the format of `strom.add.scram`.
    let users: String

    static let fileName = "first-start.properties"
    private static let (clusterKey, usersKey) = ("cluster.id", "strom.add.scram")

    package init(clusterID: String?, users: String) {
        self.clusterID = clusterID
        self.users = users
    }

    /// Writes the file, which only this user can read, because it can have passwords.
    package func write(to directory: String) throws(Failure) {
        do throws(ScramUser.ParseError) {
            _ = try ScramUser.list(users)
        } catch {
            throw Failure("--add-scram: \(error.reason)", exitCode: ExitStatus.usage)
        }
        let lines = [(Self.clusterKey, clusterID ?? ""), (Self.usersKey, users)].filter {
            !$1.isEmpty
        }
        .map { "\($0)=\($1.replacing("\\", with: "\\\\"))\n" }
        do throws(Errno) {
            try FileSystem.makeDirectories(directory)
            try FileSystem.writeSecret("\(directory)/\(Self.fileName)", Array(lines.joined().utf8))
        } catch {
            throw Failure("the data directory \(directory) cannot be written: \(error)")
        }
    }

    /// Applies the settings of the file, if it exists; settings that were already given take precedence.
    static func adopt(_ given: inout GivenSettings, from directory: String, on host: any NodeHost) {
        guard let text = host.contents(of: "\(directory)/\(fileName)") else { return }
        for entry in PropertiesFile.parse(String(decoding: text, as: UTF8.self)) {
            switch entry.key {
            case clusterKey: if given.clusterID == nil { given.adopt(clusterID: entry.value) }
            case usersKey: given.adopt(firstUsers: entry.value)
            default: continue
            }
        }
    }

    /// Removes the file once the broker has data.
    static func forget(on disk: any Disk) {
        try? disk.remove(fileName)
    }
}
