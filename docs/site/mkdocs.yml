# The documentation as a site. scripts/site builds it.
site_name: Rankmesh
site_description: Sharded services and parallel jobs on Akka
# The script puts the Javadoc and Mermaid there. The pages come from hooks.py.
docs_dir: ../../target/site-assets
site_dir: ../../target/site
hooks: [hooks.py]
use_directory_urls: false
strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false # the site loads nothing from other servers
  features: [navigation.tabs, navigation.footer, content.code.copy, search.highlight]
extra_javascript: [mermaid.min.js]
markdown_extensions:
  - tables
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # as on GitHub
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format ""}

not_in_nav: /apidocs/
nav:
  - Overview: README.md
  - Tutorials:
      - docs/tutorial/first-service.md
      - docs/tutorial/first-program.md
      - examples/README.md
      - examples/search/README.md
  - Guides:
      - Services:
          - docs/how-to/embed.md
          - docs/how-to/build-a-service.md
          - docs/how-to/query-a-service.md
          - docs/how-to/run-a-service.md
          - docs/how-to/change-a-schema.md
          - docs/how-to/elect-a-leader.md
      - Actors:
          - docs/how-to/use-actors.md
          - docs/how-to/move-data.md
          - docs/how-to/test.md
      - Jobs:
          - docs/how-to/compute.md
          - docs/how-to/checkpoint.md
          - docs/how-to/map-tasks.md
          - docs/how-to/run-programs.md
      - Operations:
          - docs/how-to/deploy.md
          - docs/how-to/secure.md
          - docs/how-to/monitor.md
          - docs/how-to/diagnose.md
          - docs/how-to/operate.md
  - Explanations:
      - docs/explanation/alternatives.md
      - docs/explanation/services.md
      - docs/explanation/message-path.md
      - docs/explanation/failures.md
      - docs/explanation/architecture.md
      - SECURITY.md
  - Reference:
      - docs/reference/concepts.md
      - docs/reference/guarantees.md
      - docs/reference/limitations.md
      - docs/reference/performance.md
      - In detail:
          - docs/reference/services.md
          - docs/reference/jobs.md
          - docs/reference/values.md
      - docs/reference/configuration.md
      - docs/reference/commands.md
      - docs/reference/dependencies.md
      - CHANGELOG.md
  - Javadoc: apidocs/index.html
  - Contributing:
      - CONTRIBUTING.md
      - docs/behaviours.md
      - Decisions:
          - docs/adr/README.md
          - docs/adr/quorums-and-leases.md
          - docs/adr/guard-process.md
          - docs/adr/reliable-links.md
          - docs/adr/replicated-state.md
          - docs/adr/forming-a-cluster.md
          - docs/adr/direct-connections.md
