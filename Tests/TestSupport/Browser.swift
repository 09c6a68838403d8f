import Foundation

/// A headless browser, if one is installed.
package enum Browser {
  package static let path = ["/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"]
    .first(where: FileManager.default.isExecutableFile)
}
